// The project on which most tests work.
module.exports = {
    "janus.toml": '[project]\nentry = "src/main.jan"\n',
    "src/account.jan": `//! Accounts and their messages.

struct Entry { amount: i64, note: String }

message AccountMsg {
    /// Adds money to the account.
    Deposit { amount: i64, note: String },
    Balance(Reply[i64]),
    Close,
}

/// Holds the money of one owner.
grain Account(owner: String) implements AccountMsg do
    var balance: i64
    var entries: [Entry]
    @index var city: String
    @transient var visits: i64

    receive do
        | Deposit { amount, note } => do
            balance += amount
            visits += 1
            entries.push(Entry { amount: amount, note: note })
        end
        | Balance(reply) => reply.send(self.balance)
        | Close => Account("bank").post(.Deposit { amount: balance, note: owner })
    end
end

/// Returns the balance, or 0 if the account does not reply.
func balance_of(owner: String, timeout: i64 = 100) -> i64 do
    return Account(owner).ask(.Balance, timeout: timeout) ?? 0
end

test "a new account is empty" do
    assert(balance_of("nobody") == 0)
end
`,
    "src/main.jan": `import account

struct Point { x: i64, y: i64 }

trait Shape { func area(self) -> i64 }

impl Shape for Point {
    func area(self) -> i64 do self.x * self.y end
}

func doubled(point: Point) -> Point do
    return Point { x: point.x * 2, y: point.y * 2 }
end

func main() -> !void do
    let ann = Account("ann")
    ann.send(.Deposit { amount: 5, note: "gift" })
    let p = doubled(Point { x: 1, y: 2 })
    let total = balance_of("ann", timeout: 50) + p.area()
    for row in Account.by_city("Oslo", limit: null)? do println(row.city) end
    println([total].map(|n| n + 1))
end
`,
};
