%% The ask and send workloads of node.jan in distributed Erlang. Prints microseconds per operation.
-module(echo).
-export([main/1, echo/1]).

echo(Notes) ->
    receive
        {ping, From, Tag} -> From ! {Tag, Notes}, echo(Notes);
        {note, _} -> echo(Notes + 1)
    end.

ping(Echo) ->
    Tag = make_ref(),
    Echo ! {ping, self(), Tag},
    receive {Tag, Notes} -> Notes after 60000 -> exit(timeout) end.

repeat(0, _) -> ok;
repeat(Count, Step) -> Step(), repeat(Count - 1, Step).

main([Workload]) ->
    {ok, _, Far} = peer:start_link(#{name => peer:random_name(), host => "127.0.0.1",
                                     longnames => true, args => ["-pa", "."]}),
    Echo = spawn(Far, echo, echo, [0]),
    ping(Echo),
    Text = binary:copy(<<"x">>, 64),
    {Count, Step} = case Workload of
        ask -> {20000, fun() -> ping(Echo) end};
        send -> {300000, fun() -> Echo ! {note, Text} end}
    end,
    {Time, _} = timer:tc(fun() -> repeat(Count, Step), ping(Echo) end),
    io:format("~f~n", [Time / Count]),
    halt().
