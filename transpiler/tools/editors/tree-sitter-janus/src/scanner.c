// Scans the tokens of Janus that depend on line breaks or on the text after them. Each rule follows
// a predicate in transpiler/syntax/grammar. The scanner has no state. It learns about the context
// from the tokens that the parser would accept: for example, `end` is a variable only where no
// block can end.

#include "tree_sitter/parser.h"

#include <string.h>

// The order is that of `externals` in grammar.js. The first group of tokens is empty.
enum Token {
    LINE_END,            // A statement ends before a closer, and at a line break unless it goes on.
    SIGNATURE_CONTINUES, // The next line begins with a clause or the body of a declaration.
    LET_ELSE_FOLLOWS,    // An `else` follows the value of a `let` on the same line.
    ON_SAME_LINE,        // `if` follows `else` directly, and needs no `end` of its own.
    SHARED_END,          // The `end` of a `receive` has also closed the actor.
    ARMS_FOLLOW,         // A `receive` has arms rather than statements.

    ARGUMENT_COMMA, // A comma continues `spawn X, node: n`.
    LITERAL_BRACE,  // `{` opens the fields of `Point { x: 1 }`.
    MAP_BRACE,      // `{` opens a map.
    END_AS_NAME,    // `end` is a variable, as in `(end - start)`.
    KEY,            // Any word before a colon names a field or an argument, even a keyword.
    ARRAY_SIZE,     // The `[4]` of `[4]i64`, or the `[]` of `[]i64`.

    END,             // It is here only so that the scanner knows where it is acceptable.
    DURING_RECOVERY, // No rule has this token, so it is acceptable only after a syntax error.
    FIRST_CONTEXTUAL_WORD,
};

// What must follow a contextual word on its line to make it a keyword.
typedef enum { NAME, NAME_AND_BODY, OPERAND, STRING, BLOCK, NAME_OR_BLOCK, NO_COLON } Sequel;

static struct {
    char const* text;
    Sequel sequel;
} const contextual_words[] = {
    {"actor", NAME},          {"after", OPERAND},    {"case", OPERAND},
    {"child", NO_COLON},      {"comptime", OPERAND}, {"dyn", NAME},
    {"ensures", OPERAND},     {"errdefer", OPERAND}, {"error", NAME_AND_BODY},
    {"flags", NAME_AND_BODY}, {"graft", NAME},       {"grain", NAME},
    {"invariant", OPERAND},   {"loop", BLOCK},       {"message", NAME},
    {"module", NAME},         {"mut", OPERAND},      {"namespace", NAME},
    {"receive", NAME_OR_BLOCK}, {"requires", OPERAND}, {"shared", NAME},
    {"supervisor", NAME},     {"test", STRING},      {"type", NAME},
    {"unique", OPERAND},      {"use", NAME},         {"yield", OPERAND},
};

// The keywords that can follow an operand, and so do not begin another one.
static char const infix_words[] =
    " after and as catch do else end ensures if in or requires unless when where with ";

// After `end` or `}`, a declaration may begin on the same line.
static char const declaration_words[] =
    " actor enum error func grain impl message pub struct supervisor trait type ";

// A word with a space on each side, so that it can be searched for in a list of words. Longer words
// are cut off, which is harmless because no keyword is that long.
typedef struct {
    char text[20];
} Word;

static void advance(TSLexer* lexer)
{
    lexer->advance(lexer, false);
}

static bool at_any(TSLexer* lexer, char const* characters)
{
    return lexer->lookahead > 0 && lexer->lookahead < 128 && strchr(characters, lexer->lookahead);
}

static bool accept(TSLexer* lexer, char character)
{
    if (lexer->lookahead != character) {
        return false;
    }
    advance(lexer);
    return true;
}

static bool skip_any(TSLexer* lexer, char const* characters)
{
    bool const has_skipped = at_any(lexer, characters);
    while (at_any(lexer, characters)) {
        advance(lexer);
    }
    return has_skipped;
}

static bool at_letter(TSLexer* lexer)
{
    int32_t const lower = lexer->lookahead | 0x20;
    return (lower >= 'a' && lower <= 'z') || lexer->lookahead == '_';
}

static bool at_digit(TSLexer* lexer)
{
    return lexer->lookahead >= '0' && lexer->lookahead <= '9';
}

static Word read_word(TSLexer* lexer)
{
    Word word = {" "};
    size_t size = 1;
    for (; at_letter(lexer) || at_digit(lexer); advance(lexer)) {
        if (size + 2 < sizeof word.text) {
            word.text[size++] = (char)lexer->lookahead;
        }
    }
    word.text[size] = ' ';
    return word;
}

static bool is_in(Word word, char const* list)
{
    return strstr(list, word.text) != NULL;
}

static bool emit(TSLexer* lexer, int token)
{
    lexer->result_symbol = (TSSymbol)token;
    return true;
}

static void skip_rest_of_line(TSLexer* lexer)
{
    while (!lexer->eof(lexer) && lexer->lookahead != '\n') {
        advance(lexer);
    }
}

// Skips white space and comments. Returns false if it has run into the operator `/` instead.
static bool skip_to_code(TSLexer* lexer)
{
    for (skip_any(lexer, " \t\r\n"); at_any(lexer, "#/"); skip_any(lexer, " \t\r\n")) {
        if (!accept(lexer, '/') || lexer->lookahead == '/') {
            skip_rest_of_line(lexer);
        } else if (accept(lexer, '*')) {
            while (!lexer->eof(lexer) && !(skip_any(lexer, "*") && accept(lexer, '/'))) {
                advance(lexer);
            }
        } else {
            return false;
        }
    }
    return true;
}

static void skip_quoted(TSLexer* lexer)
{
    int32_t const quote = lexer->lookahead;
    advance(lexer);
    while (!lexer->eof(lexer) && lexer->lookahead != quote && lexer->lookahead != '\n') {
        accept(lexer, '\\');
        advance(lexer);
    }
    advance(lexer);
}

// Returns whether `=>` follows on this line, outside of brackets.
static bool arm_follows(TSLexer* lexer)
{
    int depth = 0;
    while (!lexer->eof(lexer) && depth >= 0) {
        if (at_any(lexer, "\"'")) {
            skip_quoted(lexer);
        } else if (at_letter(lexer)) {
            if (is_in(read_word(lexer), " do end ") && depth == 0) {
                return false;
            }
        } else if (depth == 0 && at_any(lexer, "\n;,#")) {
            return false;
        } else {
            int32_t const character = lexer->lookahead;
            depth += at_any(lexer, "([{") - at_any(lexer, ")]}");
            bool const may_precede_equals = at_any(lexer, "=!<>.");
            advance(lexer);
            if (character == '/' && lexer->lookahead == '/') {
                skip_rest_of_line(lexer);
            } else if (depth == 0 && character == '=' && accept(lexer, '>')) {
                return true;
            } else if (!(may_precede_equals && accept(lexer, '=')) && character == '=' && !depth) {
                return false;
            }
        }
    }
    return false;
}

// Returns whether `name:` follows.
static bool key_follows(TSLexer* lexer)
{
    bool const has_name = read_word(lexer).text[1] != ' ';
    skip_any(lexer, " \t");
    return has_name && at_any(lexer, ":");
}

// Returns whether a line that begins with this punctuation continues the previous line.
static bool punctuation_continues(TSLexer* lexer)
{
    if (accept(lexer, '.')) {
        bool const is_variant = lexer->lookahead >= 'A' && lexer->lookahead <= 'Z';
        if (is_variant || read_word(lexer).text[1] == ' ') {
            return false;
        }
        skip_any(lexer, " ");
        return !(accept(lexer, '{') && skip_to_code(lexer) && key_follows(lexer));
    }
    if (accept(lexer, '-')) {
        return at_any(lexer, "> ");
    }
    if (accept(lexer, '|')) {
        return at_any(lexer, ">");
    }
    if (accept(lexer, '!')) {
        return at_any(lexer, "=");
    }
    if (accept(lexer, '<')) {
        return !at_any(lexer, "<");
    }
    return at_any(lexer, "+*%>=?,");
}

static bool scan_line_break(TSLexer* lexer, bool const* valid)
{
    if (!skip_to_code(lexer)) {
        return false;
    }
    bool const is_indented = valid[SHARED_END] && lexer->get_column(lexer) > 0;
    if (valid[SIGNATURE_CONTINUES] && accept(lexer, '{')) {
        return emit(lexer, at_any(lexer, ".") ? LINE_END : SIGNATURE_CONTINUES);
    }
    bool const is_word = at_letter(lexer);
    Word const word = read_word(lexer);
    if (valid[SHARED_END] && !is_indented && !is_in(word, " end receive migrate ") &&
        strncmp(word.text, " on_", 4) != 0) {
        return emit(lexer, SHARED_END);
    }
    if (valid[SIGNATURE_CONTINUES] && is_in(word, " do requires ensures with where ")) {
        return emit(lexer, SIGNATURE_CONTINUES);
    }
    bool const continues = word.text[1] != ' ' ? is_word && is_in(word, " and or catch ")
                                               : punctuation_continues(lexer);
    return !continues && valid[LINE_END] && emit(lexer, LINE_END);
}

static bool scan_brace(TSLexer* lexer, bool const* valid)
{
    advance(lexer);
    lexer->mark_end(lexer);
    if (valid[LITERAL_BRACE]) {
        return emit(lexer, LITERAL_BRACE);
    }
    bool const is_directive = accept(lexer, '.') && at_letter(lexer);
    return valid[MAP_BRACE] && !is_directive && emit(lexer, MAP_BRACE);
}

static bool scan_array_size(TSLexer* lexer)
{
    advance(lexer);
    while (at_letter(lexer) || at_digit(lexer) || at_any(lexer, " +-*/<().:")) {
        advance(lexer);
    }
    if (!accept(lexer, ']')) {
        return false;
    }
    lexer->mark_end(lexer);
    return (at_letter(lexer) || at_any(lexer, "[(&*") ||
            (accept(lexer, '?') && at_letter(lexer))) &&
           emit(lexer, ARRAY_SIZE);
}

static bool has_sequel(TSLexer* lexer, Sequel sequel, bool is_spaced)
{
    if (sequel == NO_COLON) {
        return !at_any(lexer, ":");
    }
    if (sequel == STRING) {
        return at_any(lexer, "\"");
    }
    bool const is_word = at_letter(lexer);
    if (sequel == OPERAND && !is_word) {
        return is_spaced && (at_digit(lexer) || at_any(lexer, "\"'$([{.@&?") ||
                             (accept(lexer, '-') && at_digit(lexer)));
    }
    if (sequel == BLOCK || sequel == NAME_OR_BLOCK) {
        skip_any(lexer, " \t\r\n");
    }
    Word const next = read_word(lexer);
    bool const is_name = is_word && !is_in(next, infix_words);
    bool const is_block = is_in(next, " do ");
    if (sequel == NAME_AND_BODY) {
        skip_any(lexer, " \t\r\n");
        return is_name && at_any(lexer, "{[");
    }
    return (sequel != BLOCK && is_name) || (sequel != NAME && is_block) ||
           (sequel == OPERAND && is_in(next, " if "));
}

static bool scan_end(TSLexer* lexer, bool const* valid)
{
    if (valid[END] || !valid[END_AS_NAME]) {
        return false;
    }
    // Without this rule, a missing operand would turn the `end` on the next line into a variable.
    return emit(lexer, at_any(lexer, ",)]}.+-*/<>=!") ? END_AS_NAME : END);
}

// `is_first` says whether the word begins its line.
static bool scan_word(TSLexer* lexer, bool const* valid, bool is_first)
{
    Word const word = read_word(lexer);
    if (valid[ON_SAME_LINE] && !is_first && is_in(word, " if ")) {
        return emit(lexer, ON_SAME_LINE);
    }
    if (valid[LET_ELSE_FOLLOWS] && !is_first && is_in(word, " else ")) {
        return emit(lexer, LET_ELSE_FOLLOWS);
    }
    if (valid[LINE_END] && is_in(word, " end else ")) {
        return emit(lexer, LINE_END);
    }
    if (valid[LINE_END] && is_in(word, declaration_words) && skip_any(lexer, " \t") &&
        has_sequel(lexer, NAME, true)) {
        return emit(lexer, LINE_END);
    }
    lexer->mark_end(lexer);
    bool const is_spaced = skip_any(lexer, " \t");
    if (valid[KEY] && accept(lexer, ':')) {
        return !at_any(lexer, ":=") && emit(lexer, KEY);
    }
    if (is_in(word, " end ")) {
        return scan_end(lexer, valid);
    }
    size_t const size = strlen(word.text) - 2;
    for (size_t at = 0; at < sizeof contextual_words / sizeof contextual_words[0]; ++at) {
        char const* const text = contextual_words[at].text;
        if (strlen(text) == size && strncmp(text, word.text + 1, size) == 0) {
            int const token = FIRST_CONTEXTUAL_WORD + (int)at;
            return valid[token] && has_sequel(lexer, contextual_words[at].sequel, is_spaced) &&
                   emit(lexer, token);
        }
    }
    return false;
}

bool tree_sitter_janus_external_scanner_scan(void* state, TSLexer* lexer, bool const* valid)
{
    (void)state;
    if (valid[DURING_RECOVERY]) {
        return false;
    }
    // An empty token ends here, before any white space.
    lexer->mark_end(lexer);
    bool const may_end_line = valid[LINE_END] || valid[SIGNATURE_CONTINUES];
    bool is_first = false;
    while (at_any(lexer, " \t\r\n")) {
        is_first = is_first || lexer->lookahead == '\n';
        lexer->advance(lexer, true);
    }
    if (may_end_line && (is_first || lexer->eof(lexer))) {
        return scan_line_break(lexer, valid);
    }
    if (at_any(lexer, "#/")) {
        return false;
    }
    if (valid[LINE_END] && at_any(lexer, "}")) {
        return emit(lexer, LINE_END);
    }
    if (valid[LINE_END] && accept(lexer, '|')) {
        return arm_follows(lexer) && emit(lexer, LINE_END);
    }
    if (valid[ARMS_FOLLOW]) {
        return at_any(lexer, "|@") && emit(lexer, ARMS_FOLLOW);
    }
    if (at_letter(lexer)) {
        return scan_word(lexer, valid, is_first);
    }
    if (at_any(lexer, "{")) {
        return scan_brace(lexer, valid);
    }
    if (valid[ARRAY_SIZE] && at_any(lexer, "[")) {
        return scan_array_size(lexer);
    }
    if (valid[ARGUMENT_COMMA] && accept(lexer, ',')) {
        lexer->mark_end(lexer);
        skip_to_code(lexer);
        read_word(lexer);
        return at_any(lexer, ":") && emit(lexer, ARGUMENT_COMMA);
    }
    return false;
}

void* tree_sitter_janus_external_scanner_create(void)
{
    return NULL;
}

void tree_sitter_janus_external_scanner_destroy(void* state)
{
    (void)state;
}

unsigned tree_sitter_janus_external_scanner_serialize(void* state, char* buffer)
{
    (void)state;
    (void)buffer;
    return 0;
}

void tree_sitter_janus_external_scanner_deserialize(void* state, char const* buffer, unsigned size)
{
    (void)state;
    (void)buffer;
    (void)size;
}
