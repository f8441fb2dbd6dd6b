// Tests how the reminders of one grain are stored.

#include <catch2.hpp>

#include <fmt/format.h>

#include <janus/codec.hpp>

#include "commit/grain_state.hpp"
#include "parts/reminders/reminders.hpp"
#include "sim/seeded_random.hpp"
#include "store/memory_store.hpp"

namespace reminders_test {

using namespace janus::detail;

std::string bytes_of(Reminders const& reminders)
{
    janus::StateWriter writer;
    reminders.write(writer);
    return writer.take();
}

auto sorted(Reminders const& reminders)
{
    std::multiset<std::tuple<std::string, std::int64_t, std::int64_t>> all;
    reminders.for_each(
        [&](Reminder const& one) { all.emplace(one.name.view(), one.due, one.period); });
    return all;
}

struct Scheduler final : LiveState {
    std::string encoded() override
    {
        std::string bytes = bytes_of(reminders);
        work_bytes += bytes.size();
        return bytes;
    }
    void show(StateParts& parts) override
    {
        parts.owner = StateParts::Owner::runtime;
        reminders.show(parts);
    }
    janus::UnknownFields const& unknown_fields() override { return unknown; }
    bool begins_turns_unchanged() const override { return true; }

    void commit(Moment moment = Moment::at_rest)
    {
        if (stored.has_changed(*this, moment)) {
            janus::StoreWrite write;
            stored.write(*this, moment, write);
            write.expect_etag = row.etag;
            work_bytes += write.bytes.size();
            commit_to(row, write);
        }
        reminders.note_stored();
    }
    Reminders load() const
    {
        janus::StoreRow loaded = row;
        REQUIRE(StoredState().load(loaded));
        janus::StateReader reader{std::string_view(loaded.bytes)};
        Reminders found;
        found.read(reader);
        return found;
    }

    Reminders reminders;
    StoredState stored;
    janus::StoreRow row;
    janus::UnknownFields unknown;
    std::size_t work_bytes = 0; // encoded or written
};

janus::String job(std::int64_t number)
{
    return janus::String(fmt::format("the job with the number {:05}", number));
}

TEST_CASE("setting, firing and cancelling n reminders writes a multiple of n bytes", "[grain]")
{
    auto const work_for = [](std::int64_t count) {
        Scheduler grain;
        auto const for_all = [&](auto change) {
            for (std::int64_t i = 1; i <= count; ++i) {
                change(Reminder{job(i), i, 1'000});
                grain.commit();
            }
        };
        for_all([&](Reminder const& one) { grain.reminders.set(one, 0); });
        for_all([&](Reminder const& one) { REQUIRE(grain.reminders.complete(one, 0)); });
        for_all([&](Reminder const& one) { REQUIRE(grain.reminders.forget(one.name)); });
        CHECK(grain.load().is_empty());
        return grain.work_bytes;
    };
    CHECK(work_for(800) < 5 * work_for(200));
}

TEST_CASE("after any changes the row has the reminders in their order", "[grain]")
{
    SeededRandom random(1);
    auto const below = [&](std::uint64_t end) {
        return static_cast<std::int64_t>(random.next() % end);
    };
    Scheduler grain;
    for (std::int64_t now = 1; now < 1'000; ++now) {
        Reminder one{job(below(60)), now + below(50), below(2) * 7};
        if (std::int64_t const choice = below(200); choice == 0) {
            grain.reminders.clear();
        } else if (choice < 8) {
            grain.commit();
            if (grain.stored.trimmable_bytes() != 0) {
                grain.stored.trim();
            }
            grain.stored.prepare_roll_back(grain);
            grain.reminders.set_after(one, now);
            grain.commit();
            grain.stored.prepare_roll_back(grain);
            grain.reminders.forget(one.name);
            grain.stored.roll_back(grain, {}, [&](std::string_view written, UndoScope scope) {
                janus::StateReader reader{written};
                if (scope != UndoScope::nothing) {
                    grain.reminders.read(reader);
                }
            });
            REQUIRE(bytes_of(grain.load()) == bytes_of(grain.reminders));
        } else if (choice < 20) {
            grain.reminders.set({one.name, one.due, 0, CronRule{"* * * * *", "UTC"}}, now);
        } else if (choice < 140) {
            grain.reminders.set_after(one, now);
        } else if (choice < 170) {
            grain.reminders.forget(one.name);
        } else {
            grain.reminders.for_each(
                [&](Reminder const& any) { one = any.due < one.due ? any : one; });
            grain.reminders.complete(one, now);
        }
        if (below(4) == 0) {
            REQUIRE(sorted(grain.reminders.last_stored()) == sorted(grain.load()));
            grain.commit(below(3) == 0 ? Moment::mid_turn : Moment::at_rest);
            REQUIRE(bytes_of(grain.load()) == bytes_of(grain.reminders));
        }
    }
}

} // namespace reminders_test
