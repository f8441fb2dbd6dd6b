// A C library that is not thread-safe, and that aborts if an object is freed too early.
#include <stdlib.h>
#include <string.h>

typedef struct Node {
    struct Node* parent;
    struct Node* attached;
    char const* label;
    long users;
    long volatile count;
} Node;

static _Atomic long live;

long live_count(void) { return live; }

Node* node_new(Node* parent)
{
    Node* node = calloc(1, sizeof(Node));
    ++live;
    if ((node->parent = parent)) {
        ++parent->users;
    }
    return node;
}

void node_free(Node* node)
{
    if (node->users != 0) {
        abort();
    }
    if (node->attached) {
        node_free(node->attached);
    }
    if (node->parent) {
        --node->parent->users;
    }
    --live;
    free(node);
}

void node_make(Node* parent, Node** made) { *made = node_new(parent); }
Node* node_copy(Node* node) { return node ? node_new(NULL) : NULL; }
Node* node_default(void)
{
    static Node node;
    return &node;
}
Node* node_parent(Node* node) { return node->parent; }
void node_link(Node* node, Node* parent) { ++(node->parent = parent)->users; }
void node_attach(Node* node, Node* other) { node->attached = other; }
Node* node_attached(Node* node) { return node->attached; }
void node_set_label(Node* node, char const* label) { node->label = label; }
char const* node_label(Node* node) { return node->label; }

void node_detach(Node* node)
{
    node_free(node->attached);
    node->attached = NULL;
}

long node_count(Node* node, long times)
{
    while (times-- > 0) {
        node->parent->count = node->parent->count + 1;
    }
    return node->parent->count;
}

int text_make(char** text)
{
    ++live;
    *text = memcpy(malloc(4), "a\0b", 4);
    return 3;
}

void text_free(char* text)
{
    --live;
    free(text);
}
