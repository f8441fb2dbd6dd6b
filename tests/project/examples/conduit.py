"""conduit.py sqlite|postgresql: uses each route of examples/conduit."""

import sqlite3
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent))

from conduit_client import call, credentials, start
from postgresql import Server
from processes import expect, expect_equal


def ok(method, path, token=None, status=200, **body):
    found, reply = call(node, method, path, token, **body)
    expect(found == status, f"{method} {path} has responded with {found}: {reply}")
    return reply


def refused(status, field, method, path, token=None, **body):
    expect_equal(list(ok(method, path, token, status, **body)["errors"]), [field])


def publish(token, title, *tags):
    article = {"title": title, "description": "short", "body": "long", "tagList": tags}
    return "/articles/" + ok("POST", "/articles", token, 201, article=article)["article"]["slug"]


def expect_page(query, titles, count=None, token=None):
    page = ok("GET", "/articles" + query, token)
    found = [article["title"] for article in page["articles"]]
    expect_equal((query, found, page["articlesCount"]), (query, titles, count or len(titles)))


def check_users():
    refused(409, "username", "POST", "/users", user=credentials("cy") | {"username": "ann"})
    refused(409, "email", "POST", "/users", user=credentials("ann") | {"username": "cy"})
    refused(409, "username", "POST", "/users", user=credentials("ann"))  # both are taken
    ok("POST", "/users", status=201, user=credentials("cy"))
    for name in None, " ", "n" * 251, "a\0b":
        refused(422, "username", "POST", "/users", user=credentials("di") | {"username": name})
    for email in " ", "e" * 251:  # All input is checked before the name is found to be taken.
        refused(422, "email", "POST", "/users", user=credentials("ann") | {"email": email})
    refused(422, "password", "POST", "/users", user={"username": "di", "email": "di@example.com"})
    refused(422, "password", "PUT", "/user", ann, user={"password": "p" * 5000})
    for wrong in {"password": "guess"}, {"email": "e" * 1000}:
        refused(401, "credentials", "POST", "/users/login", user=credentials("ann") | wrong)
    refused(401, "token", "GET", "/user")
    refused(401, "token", "GET", "/user", "forged")
    refused(404, "profile", "GET", "/profiles/" + "n" * 1000)

    def update(**members):
        user = ok("PUT", "/user", ann, user=members)["user"]
        return user["username"], user["bio"], user["image"]

    expect_equal(update(bio="Writer", image="a.png"), ("ann", "Writer", "a.png"))
    expect_equal(update(username="anna"), ("anna", "Writer", "a.png"))
    refused(404, "profile", "GET", "/profiles/ann")
    expect_equal(update(username="ann", bio=None), ("ann", None, "a.png"))
    refused(422, "email", "PUT", "/user", ann, user={"email": None})
    refused(409, "username", "PUT", "/user", ann, user={"username": "bob", "bio": "unsaved"})
    expect_equal(update(password="another horse"), ("ann", None, "a.png"))
    ok("POST", "/users/login", user=credentials("ann") | {"password": "another horse"})


def check_lists():
    expect_equal(ok("GET", "/tags"), {"tags": ["100%", "cold", "hot", "hotter"]})
    expect(ok("POST", "/profiles/ann/follow", bob)["profile"]["following"], "bob does not follow")
    for token in ann, bob, bob:
        article = ok("POST", tea + "/favorite", token)["article"]
    expect_equal((article["favorited"], article["favoritesCount"]), (True, 2))
    expect_equal((article["author"]["following"], article["body"]), (True, "long"))
    expect_page("", ["Jam", "Ice", "Tea"])
    expect_page("?limit=1&offset=1", ["Ice"], 3)
    expect_page("?offset=3", [], 3)
    expect_page("?limit=-1&offset=-1", [], 3)
    expect_page("?author=ann", ["Ice", "Tea"])
    expect_page("?tag=hot", ["Tea"])
    expect_page("?author=ann&tag=cold", ["Ice"])
    expect_page("?favorited=bob", ["Tea"])
    expect_page("/feed", ["Ice", "Tea"], token=bob)
    expect_page("/feed", [], token=ann)
    for query in "favorited=bob&author=bob", "author=nobody", "tag=%25", "tag=%00", "author=%FF":
        expect_page("?" + query, [])
    expect(not ok("DELETE", tea + "/favorite", ann)["article"]["favorited"], "ann is still a fan")
    expect(not ok("DELETE", "/profiles/ann/follow", bob)["profile"]["following"], "bob follows")
    expect(ok("POST", "/profiles/bob/follow", bob)["profile"]["following"], "bob is no own fan")


def check_articles():
    def edit(**members):
        return ok("PUT", ice, ann, article=members)["article"]

    expect_equal(edit(body="longer")["tagList"], ["100%", "cold"])
    expect_equal(edit(tagList=[])["tagList"], [])
    for member in "title", "tagList":
        refused(422, member, "PUT", ice, ann, article={member: None})
    refused(403, "article", "PUT", ice, bob, article={"body": "mine"})
    refused(403, "article", "DELETE", ice, bob)

    comment = ok("POST", ice + "/comments", bob, 201, comment={"body": "Brr"})["comment"]
    expect_equal(ok("GET", ice + "/comments", bob), {"comments": [comment]})
    refused(403, "comment", "DELETE", f"{ice}/comments/{comment['id']}", ann)
    ok("DELETE", f"{ice}/comments/{comment['id']}", bob, 204)
    refused(404, "comment", "DELETE", f"{ice}/comments/{comment['id']}", bob)
    ok("DELETE", ice, ann, 204)
    refused(404, "article", "GET", ice)


def check_deletion():
    ok("POST", tea + "/comments", bob, 201, comment={"body": "Mmm"})
    expect_equal(ok("GET", "/user", bob)["user"]["token"], bob)  # A token is never renewed.
    ok("DELETE", "/user", bob, 204)
    refused(401, "token", "GET", "/user", bob)
    expect_page("", ["Tea"])
    expect_equal(ok("GET", tea)["article"]["favoritesCount"], 0)
    expect_equal(ok("GET", tea + "/comments"), {"comments": []})
    ok("POST", "/users", status=201, user=credentials("bob"))


def check_count_reads_no_row():
    explain = "EXPLAIN SELECT count(*) FROM articles"
    if server:
        server.sql("VACUUM")
        plan = server.sql("SET enable_seqscan = off; SET enable_bitmapscan = off; " + explain)
        expect("Index Only Scan" in plan, plan)
    else:
        steps = [row[1] for row in sqlite3.connect("conduit.db").execute(explain)]
        # The search for unfilled rows comes first and runs once. The last loop is the count.
        loop = " ".join(steps).rpartition("Rewind")[2]
        expect("AggStep" in loop and "Column" not in loop, steps)


server = Server().create().start() if sys.argv[1] == "postgresql" else None
node = start("node", "--store", server.url() if server else "conduit.db")
expect_page("", [])
ann, bob = (ok("POST", "/users", None, 201, user=credentials(name)) for name in ("ann", "bob"))
ann, bob = ann["user"]["token"], bob["user"]["token"]
tea, ice = publish(ann, "Tea", "hot"), publish(ann, "Ice", "cold", "100%", "cold")
publish(bob, "Jam", "hotter")
check_users()
check_lists()
check_articles()
check_deletion()
check_count_reads_no_row()
