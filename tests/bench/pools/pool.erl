%% Starts a pool of gen_servers and stops it, like pool.jan. Run it with pool:main([Members]).
-module(pool).
-export([main/1, start_member/0, init/1]).

main([Members]) ->
    {ok, Pool} = supervisor:start_link(?MODULE, pool),
    start_members(Pool, list_to_integer(Members)),
    ok = gen_server:stop(Pool),
    halt(0).

start_members(_, 0) -> ok;
start_members(Pool, Left) ->
    {ok, _} = supervisor:start_child(Pool, []),
    start_members(Pool, Left - 1).

start_member() -> gen_server:start_link(?MODULE, member, []).

init(pool) ->
    Member = #{id => member, start => {?MODULE, start_member, []}, restart => temporary},
    {ok, {#{strategy => simple_one_for_one}, [Member]}};
init(member) ->
    {ok, idle}.
