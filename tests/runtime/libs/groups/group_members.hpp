#pragma once
// A message for groups, and a member that records what it receives.

#include <string>

#include <janus/group.hpp>

#include "../../tools/sim/sample_cluster.hpp"

namespace group_test {

struct NewsMsg {
    struct Item {
        std::int64_t publisher = 0;
        std::int64_t serial = 0;
        janus::String text;
        janus::ActorRef<NewsMsg> author{};
        friend bool operator==(Item const&, Item const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("publisher", publisher);
            archive& boost::serialization::make_nvp("serial", serial);
            archive& boost::serialization::make_nvp("text", text);
            archive& boost::serialization::make_nvp("author", author);
        }
    };
    enum class Case : std::uint8_t { Item };
    janus::Variant<Item> value;

    friend bool operator==(NewsMsg const&, NewsMsg const&) = default;
};

using ReaderMsg = janus::OneOf<NewsMsg, janus::GroupEvent>;

// Is notified of everything that one Reader receives.
class ReaderLog {
public:
    virtual void on_item(NewsMsg::Item const& item) = 0;
    virtual void on_gap() = 0;
    virtual void on_presence(janus::GroupEvent::Presence const& presence) = 0;

    janus::Duration pause; // after each message

protected:
    ~ReaderLog() = default;
};

template <std::uint32_t capacity = 10'000> class Reader {
public:
    explicit Reader(ReaderLog* log) : log_(log) {}

    janus::Behaviour run(janus::Mailbox<ReaderMsg>& inbox)
    {
        for (;;) {
            ReaderMsg& message = co_await inbox.next();
            janus::detail::visit_case(message, [this](auto const& one) { this->record(one); });
            if (log_->pause != janus::Duration()) {
                auto sleeping = janus::sleep(log_->pause);
                co_await sleeping;
            }
        }
    }

private:
    void record(NewsMsg const& news) { log_->on_item(janus::as<NewsMsg::Item>(news)); }
    void record(janus::GroupEvent const& event)
    {
        if (janus::which(event) == janus::GroupEvent::Case::Gap) {
            log_->on_gap();
        } else {
            log_->on_presence(janus::as<janus::GroupEvent::Presence>(event));
        }
    }

    ReaderLog* const log_;
};

inline std::string joined_text(janus::List<janus::String> const& keys)
{
    std::string text;
    for (janus::String const& key : keys) {
        text += (text.empty() ? "" : " ") + key.to_std();
    }
    return text;
}

} // namespace group_test

template <> struct janus::type_info<group_test::NewsMsg> {
    static constexpr std::string_view name = "group_test.NewsMsg";
    static constexpr std::array<std::string_view, 1> cases{"Item"};
    static janus::WireMessage const wire; // defined in group_workload.cpp
};

template <std::uint32_t capacity> struct janus::actor_traits<group_test::Reader<capacity>> {
    using message = group_test::ReaderMsg;
    static constexpr janus::MailboxOptions mailbox{.capacity = capacity};
    static constexpr std::string_view name = "group_test.Reader";
};
