// loader local|global PLUG-IN...: loads the plug-ins, runs them at the same time and closes them,
// and then does all that again.

#include <cstdint>
#include <future>
#include <iostream>
#include <string>
#include <vector>

#include <dlfcn.h>

int main(int argc, char** argv)
{
    int const scope = std::string(argv[1]) == "global" ? RTLD_GLOBAL : RTLD_LOCAL;
    std::vector<std::string> const paths(argv + 2, argv + argc);
    for (int pass = 0; pass < 2; ++pass) {
        std::vector<void*> plugins;
        for (std::string const& path : paths) {
            if (plugins.emplace_back(::dlopen(path.c_str(), RTLD_NOW | scope)) == nullptr) {
                std::cerr << ::dlerror() << '\n';
                return 1;
            }
        }
        std::vector<std::future<std::int64_t>> visits;
        for (std::size_t i = 0; i < paths.size(); ++i) {
            auto const visit =
                reinterpret_cast<std::int64_t (*)(char const*)>(::dlsym(plugins[i], "visit"));
            // The first plug-in runs on this thread, which is older than the plug-in.
            visits.push_back(std::async(i == 0 ? std::launch::deferred : std::launch::async,
                                        [=] { return visit((paths[i] + ".db").c_str()); }));
        }
        for (std::size_t i = 0; i < paths.size(); ++i) {
            std::cout << visits[i].get() << '\n';
            ::dlclose(plugins[i]);
        }
    }
}
