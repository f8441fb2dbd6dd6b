// Tests query parameters, form fields and uploads.

#include <catch2.hpp>

#include <fmt/format.h>

#include <janus/http.hpp>

namespace {

janus::HttpRequest posted(std::string const& body,
                          char const* type = "multipart/form-data; boundary=x")
{
    return {"POST", "/", "", {{"content-type", type}}, body};
}

std::string form_part(std::string_view parameters, std::string_view content)
{
    return fmt::format("--x\r\nContent-Disposition: form-data; {}\r\n\r\n{}\r\n", parameters,
                       content);
}

std::string filename_from(std::string const& parameters)
{
    auto const uploads = posted(form_part("name=f; " + parameters, "1") + "--x--").uploads();
    return uploads.len() == 1 ? uploads[0].filename.to_std() : "none";
}

std::string values_of_a(janus::HttpRequest const& request)
{
    return request.form_values("a").join("|").to_std();
}

} // namespace

TEST_CASE("repeated parameters and fields keep all their values", "[http]")
{
    janus::HttpRequest const request{"GET", "/", "a=1&b=2&%61=x+y&a", {}, ""};
    CHECK(request.param_values("a").join("|") == "1|x y|");
    CHECK(request.param_values("c").is_empty());
    CHECK(values_of_a(posted("a=1&a=2", "application/x-www-form-urlencoded; boundary=x")) == "1|2");
    auto const multipart = posted(form_part("name=a", "1") + form_part("name=b", "2") +
                                  form_part("name=a", "3") + "--x--\r\n");
    CHECK(values_of_a(multipart) == "1|3");
    CHECK(multipart.form().get("a").unwrap() == "3");
    CHECK(multipart.uploads().is_empty());
}

TEST_CASE("a field has the name in its Content-Disposition", "[http]")
{
    for (std::string const head :
         {"Content-Type: text/plain; name=b\r\nContent-Disposition: form-data; name=\"a\"",
          "content-disposition:FORM-DATA;NAME = a", "Content-Disposition: form-data;\r\n\tname=a",
          "X-Content-Disposition: form-data; name=b\r\nContent-Disposition: form-data; name=a",
          R"(Content-Disposition: form-data; filename="\"; name=b"; name=a)"}) {
        CAPTURE(head);
        CHECK(values_of_a(posted("--x\r\n" + head + "\r\n\r\n1\r\n--x--")) == "1");
    }
    for (std::string const head :
         {"Content-Type: text/plain; name=a", "Content-Disposition: attachment; name=a",
          "\r\nContent-Disposition: form-data; name=a"}) {
        CAPTURE(head);
        CHECK(posted("--x\r\n" + head + "\r\n\r\n1\r\n--x--").form().is_empty());
    }
}

TEST_CASE("only a whole boundary line ends a part", "[http]")
{
    std::string const tricky = "--x\r\n--xy\r\n--x--y\r\n\r\n";
    CHECK(values_of_a(posted(form_part("name=a", "1" + tricky) + "--x--")) == "1" + tricky);
    std::string const ignored = "Content-Disposition: form-data; name=a\r\n\r\n0\r\n";
    CHECK(values_of_a(posted(ignored + form_part("name=a", "1") + "--x-- \r\n" + ignored + "--x--",
                             "Multipart/Form-Data; charset=utf-8; Boundary=\"x\"")) == "1");
    CHECK(values_of_a(posted(form_part("name=a", "1") + form_part("name=a", "cut off"))) == "1");
    CHECK(posted("--x \t\r\nContent-Disposition: form-data; name=a\r\n\r\n--x--")
              .form()
              .get("a")
              .unwrap()
              .is_empty());
}

TEST_CASE("an upload has its file name and content type", "[http]")
{
    std::string const bytes("\0\xFF\r\n", 4);
    auto const uploads =
        posted(form_part("name=f; filename=a.png\r\nContent-Type: image/png", bytes) +
               form_part("name=f; filename=empty", "") + form_part("name=g; filename=\"\"", "") +
               "--x--")
            .uploads();
    REQUIRE(uploads.len() == 2);
    CHECK(uploads[0] == janus::HttpUpload{"f", "a.png", "image/png", bytes});
    CHECK(uploads[1] == janus::HttpUpload{"f", "empty", "text/plain", ""});
}

TEST_CASE("a file name is decoded and has no directories", "[http]")
{
    CHECK(filename_from(R"(filename="a;b \"c\".txt")") == R"(a;b "c".txt)");
    CHECK(filename_from(R"(filename="%22é%22 100%25")") == R"("é" 100%25)");
    CHECK(filename_from("filename=e; filename*=UTF-8'fr'%C3%A9") == "é");
    CHECK(filename_from("filename=e; filename*=KOI8-R''%C5") == "e");
    CHECK(filename_from("filename=\xFF") == "\uFFFD");
    CHECK(filename_from(R"(filename="C:\users\ann\a.txt")") == "a.txt");
    CHECK(filename_from("filename*=utf-8''..%2F..%2Fa") == "a");
    CHECK(filename_from("filename=a/..").empty());
}
