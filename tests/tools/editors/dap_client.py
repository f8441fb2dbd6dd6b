"""A client of the Debug Adapter Protocol, which talks to `janusc dap` as an editor does."""

import json
import os
import subprocess


class Editor:
    def __init__(self):
        self.adapter = subprocess.Popen(
            ["janusc", "dap"], stdin=subprocess.PIPE, stdout=subprocess.PIPE
        )
        self.sent, self.unread, self.output, self.thread = 0, [], "", None
        self.capabilities = self.request("initialize", adapterID="janus")

    def send(self, command, **arguments):
        self.sent += 1
        request = {"seq": self.sent, "type": "request", "command": command, "arguments": arguments}
        body = json.dumps(request).encode()
        self.adapter.stdin.write(b"Content-Length: %d\r\n\r\n%s" % (len(body), body))
        self.adapter.stdin.flush()
        return self.sent

    def read(self):
        header = self.adapter.stdout.readline()
        assert header.startswith(b"Content-Length: "), f"{header} after the output {self.output}"
        self.adapter.stdout.readline()
        message = json.loads(self.adapter.stdout.read(int(header.split()[1])))
        if os.environ.get("JANUS_TEST_VERBOSE"):
            print(message, flush=True)
        if message.get("event") == "output":
            self.output += message["body"]["output"]
        return message

    def wait_for(self, is_wanted):
        while not any(map(is_wanted, self.unread)):
            self.unread.append(self.read())
        return self.unread.pop([is_wanted(each) for each in self.unread].index(True))

    def response(self, number):
        return self.wait_for(lambda message: message.get("request_seq") == number)

    def event(self, *names):
        return self.wait_for(lambda message: message.get("event") in names)

    def wait_for_output(self, text):
        while text not in self.output:
            self.unread.append(self.read())

    def request(self, command, **arguments):
        response = self.response(self.send(command, **arguments))
        assert response["success"] and response["command"] == command, response
        return response.get("body")

    def launch(self, **arguments):
        """Returns once breakpoints can be set."""
        self.launching = self.send("launch", **arguments)
        first = self.wait_for(
            lambda message: message.get("event") == "initialized"
            or message.get("request_seq") == self.launching
        )
        assert first["type"] == "event", f"{first} after the output {self.output}"

    def set_breakpoints(self, path, *points):
        body = self.request("setBreakpoints", source={"path": path}, breakpoints=points)
        return body["breakpoints"]

    def start(self):
        self.request("configurationDone")
        assert self.response(self.launching)["success"]

    def stop(self):
        """Waits until the program stops, and returns the body of that event."""
        event = self.event("stopped", "exited")
        assert event["event"] == "stopped", f"the program has ended with the output {self.output}"
        self.thread = event["body"]["threadId"]
        return event["body"]

    def resume(self, command):
        self.request(command, threadId=self.thread)
        return self.stop()

    def frames(self):
        return self.request("stackTrace", threadId=self.thread)["stackFrames"]

    def children(self, parent):
        listed = self.request("variables", variablesReference=parent["variablesReference"])
        return {variable["name"]: variable for variable in listed["variables"]}

    def scopes(self, depth=0):
        scopes = self.request("scopes", frameId=self.frames()[depth]["id"])["scopes"]
        return {scope["name"]: self.children(scope) for scope in scopes}

    def evaluate(self, expression, context="watch"):
        """Returns the result, or the error message."""
        frame = self.frames()[0]["id"]
        number = self.send("evaluate", expression=expression, frameId=frame, context=context)
        response = self.response(number)
        return response["body"]["result"] if response["success"] else response["message"]

    def close(self):
        """Closes the connection without a word, as an editor that is killed does."""
        self.adapter.stdin.close()
        self.adapter.stdout.read()
        self.adapter.stdout.close()
        self.adapter.wait()
