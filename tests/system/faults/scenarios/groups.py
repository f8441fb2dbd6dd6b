"""Groups keep their order and their presence while nodes come and go."""

from group_workload import GroupWorkload

from . import scenario


@scenario(loses_node=True)
def groups_lose_a_machine(lab):
    """A machine with members and homes of groups loses its power, and is replaced."""
    groups = GroupWorkload(lab, "abc")
    lab.mark()
    lab.power_off("b")
    groups.expect_presence("ac", "a machine loses its power", within=8)
    lab.start("d")
    lab.mark()
    groups.join("d")
    groups.expect_presence("acd", "a new node joins the groups", within=3)
    groups.finish(publishers="ac", members="ac")


@scenario(loses_node=True)
def groups_survive_an_eviction(lab):
    """A process with members of groups is frozen until it is evicted, and then rejoins."""
    groups = GroupWorkload(lab, "abc")
    lab.mark()
    lab.process("b").freeze()
    groups.expect_presence("ac", "a process is frozen", within=8)
    lab.process("b").resume()
    lab.mark()
    groups.expect_presence("abc", "it continues", within=8)
    groups.await_more_items("b")
    groups.finish(publishers="ac", members="abc")


@scenario()
def groups_survive_a_drain(lab):
    """A node with members and homes of groups drains."""
    groups = GroupWorkload(lab, "abc")
    groups.await_more_items("b")
    lab.expect(lab.drain("b") == [0], "the node has ended with an error")
    lab.mark()
    groups.expect_presence("ac", "a node drains", within=3)
    groups.await_more_items("a")
    groups.finish(publishers="ac", members="ac")
