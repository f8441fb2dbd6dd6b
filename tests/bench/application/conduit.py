"""The part `lists` of `./dev bench application`, which runs examples/conduit."""

import asyncio
import contextlib
import functools
import json

from processes import expect_equal
from servers import Service, cpu_seconds, serial_numbers

ARTICLES = 5000
AUTHORS = 10
PAGES = 20
WARM_UP_PAGES = 2


async def post(connection, path, token="", **members):
    body = json.dumps(members)
    headers = f"Content-Length: {len(body)}\r\n"
    headers += f"Authorization: Token {token}\r\n" if token else ""
    return json.loads((await connection.request(f"POST /api{path}", headers, body))[1])


async def sign_up(service, name):
    with contextlib.closing(await service.connect(0)) as connection:
        user = {"username": name, "email": f"{name}@example.com", "password": "password"}
        return (await post(connection, "/users", user=user))["user"]["token"]


async def write_articles(service, token):
    with contextlib.closing(await service.connect(0)) as connection:
        for number in range(ARTICLES // AUTHORS):
            article = {"title": f"Article {number}", "description": "What it is about"}
            article |= {"body": "Some words. " * 100, "tagList": [f"tag{number % 20}", "news"]}
            await post(connection, "/articles", token, article=article)


async def fill(service):
    tokens = [await sign_up(service, f"author{number}") for number in range(AUTHORS)]
    await asyncio.gather(*(write_articles(service, token) for token in tokens))


async def read_pages(service, count):
    with contextlib.closing(await service.connect(0)) as connection:
        for _ in range(count):
            page = json.loads((await connection.request("GET /api/articles?limit=20"))[1])
            expect_equal((len(page["articles"]), page["articlesCount"]), (20, ARTICLES))


def measure(service, used_seconds):
    asyncio.run(read_pages(service, WARM_UP_PAGES))
    before = used_seconds(service)
    asyncio.run(read_pages(service, PAGES))
    return {"CPU time of a page, in µs": (used_seconds(service) - before) / PAGES * 1e6}


def compare_lists(bench):
    build = bench.builds[-1]
    programs = {each.title("conduit"): each.program("conduit") for each in bench.builds}
    if other := bench.options.other_conduit:
        programs = {"the other service": build.project(other), **programs}
    for engine in "SQLite", "PostgreSQL":
        with contextlib.ExitStack() as services:
            systems = {}
            for title, program in programs.items():
                if engine == "SQLite":
                    database, store = None, f"store_{next(serial_numbers)}.db"
                    used_seconds = lambda service: cpu_seconds(service.nodes[0].pid)
                else:
                    database = bench.postgresql.new_database()
                    store, used_seconds = database.url, lambda service: service.usage().cpu_seconds
                command = [program, "--store", store, "--port", 0]
                service = Service(database, command, env={"JANUS_SECRET": "s" * 32})
                asyncio.run(fill(services.enter_context(service)))
                if database:
                    database.sql("VACUUM ANALYZE")  # because the server has no autovacuum
                systems[title] = functools.partial(measure, service, used_seconds)
            bench.compare(f"{ARTICLES} articles in {engine}", systems)
