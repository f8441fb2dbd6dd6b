# second_client.py PORT: see second_client.js.
import asyncio
import os
import sys

import websockets


async def talk(compression):
    url = f"ws://127.0.0.1:{sys.argv[1]}/echo"
    async with websockets.connect(url, compression=compression, subprotocols=["c"]) as socket:
        assert socket.subprotocol == "c" and bool(socket.extensions) == bool(compression)
        for message in ["", "é" * 70000, os.urandom(125), os.urandom(150000)]:
            await socket.send(message)
            assert await socket.recv() == message
        await socket.send(["in ", "three ", "parts"])
        assert await socket.recv() == "in three parts"
        await (await socket.ping())
        await socket.close(3001, "enough")
    async with websockets.connect(url, compression=compression) as socket:
        await socket.send("close")
        await socket.wait_closed()
        assert socket.close_code == 4000


asyncio.run(talk(None))
asyncio.run(talk("deflate"))
print("done")
