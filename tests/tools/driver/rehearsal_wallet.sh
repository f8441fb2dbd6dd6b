#!/usr/bin/env bash
# Plants changes in examples/wallet. `janusc test --upgrade-from` must stop each unsafe one for the
# right reason, and pass the safe ones. Arguments after the first select changes by name.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
limit=280
selected=" ${*:2} "
wallet=$here/../../../examples/wallet

plant() { # NAME EXIT_CODE EXPECTED_LINE SED_COMMAND...
    [[ $selected == "  " || $selected == *" $1 "* ]] || return 0
    cp "$wallet/main.jan" main.jan
    for command in "${@:4}"; do
        sed -i.before -E "$command" main.jan
        ! cmp -s main.jan main.jan.before || fail "$1: no line fits $command"
    done
    run test --upgrade-from "$wallet" --seeds 5 main.jan
    printf '== %s\n%s\n' "$1" "$(<output)"
    expect_code "$2"
    grep -qE "$3" output || fail "$1: the report lacks: $3"
}
unsafe() { plant "$1" 1 "^FAIL  $2" "${@:3}"; }
safe() { plant "$1" 0 '^the upgrade and the rollback passed$' "${@:2}"; }

unsafe renamed_field 'upgrade: Account.* loses `entries`' 's/\bentries\b/lines/g'
unsafe renamed_grain 'upgrade: .* does not find the stored state of Account' \
    's/\bAccount\b/Purse/g'
unsafe changed_type 'upgrade: Account.* cannot be loaded' \
    's/entries: \[String\]/entries: [i64]/' \
    's/entries.push.*/entries.push(amount + 0 * entry.len)/' \
    's/entries.join\(", "\)/entries/'
unsafe required_field 'upgrade: the post AccountMsg.Deposit .* is refused' \
    's/Deposit \{ from: String,/& memo: String,/' 's/Deposit \{ from: owner,/& memo: "",/'
unsafe emptied_post 'upgrade: the post AccountMsg.Deposit .* loses `from`' \
    's/Deposit \{ from: String,/Deposit { payer: String = "",/' 's/from: owner/payer: owner/' \
    's/Deposit \{ from, amount/Deposit { payer: from, amount/'
unsafe posts_in_cents 'upgrade: after the pending posts, `balance`' \
    's/amount: amount \}/amount: amount * 100 }/' 's/book\(amount, \$/book(amount \/ 100, $/'
unsafe refused_post 'upgrade: the post AccountMsg.Deposit .* is returned' \
    's/^    var webhook.*/&\n    var is_open: bool/' 's/when city == null/when not is_open/' \
    's/^ *city = home/&\n            is_open = true/'
unsafe crashing_hook 'upgrade: Account.* crashes' \
    's/^    var webhook.*/&\n    var currencies: [String]/' \
    's/^ *city = home/&\n            currencies = ["EUR"]/' \
    's/balance \{balance\}/& {currencies[0]}/'
unsafe removed_reminder 'upgrade: the reminder "statement" .* cannot fire' \
    '/on_reminder/,/^    end/d' '/self.remind/d'
unsafe renamed_reminder 'upgrade: the reminder "statement" .* no longer changes' \
    's/remind\("statement"/remind("daily"/' \
    's/on_reminder\(_name, due\) do/on_reminder(name, due) do\n        return when name != "daily"/'
unsafe migrated_in_place 'rollback: .*`balance` of Account.* changes from' \
    's/^grain Account/@revision(2)\n&/' \
    's/^    func book/    migrate from 1 to 2 do balance *= 100 end\n\n&/'

safe added_field 's/^    var webhook.*/&\n    var bookings: i64/' \
    's/^ *balance \+= amount/&\n        bookings += 1/'
safe field_with_was 's/\bentries\b/lines/g' 's/var lines/@was("entries") &/'
safe grain_with_name 's/\bAccount\b/Purse/g' 's/^grain Purse/@name("main.Account")\n&/'
safe field_with_default 's/(Deposit|Pay) \{ (from|to): String,/& memo: String = "",/' \
    's/Deposit \{ from: owner,/& memo: "transfer",/'
safe new_case_and_texts 's/^    Open \{/    City(Reply[?String]),\n&/' \
    's/^ *\| Balance.*/&\n        | City(reply) => reply.send(city)/' 's/"from \{/"received from {/'

finish
