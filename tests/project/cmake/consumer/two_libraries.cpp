bool first(char const* store);
bool second(char const* store);

int main(int, char** arguments)
{
    return first(arguments[1]) && second(arguments[1]) ? 0 : 1;
}
