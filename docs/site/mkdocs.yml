# The web site of the manual, which `./dev docs` builds. hooks.py fills `docs_dir` with the pages
# of docs/ and computes the navigation.
site_name: Janus for C++
docs_dir: ../../build/docs-work/pages
site_dir: ../../build/docs
use_directory_urls: false # so that the pages can be read without a web server
hooks: [hooks.py]
extra_css: [site.css]

theme:
  name: material
  font: false # the default fonts would be loaded from the network
  features: [navigation.tabs, navigation.indexes, search.highlight]
  palette:
    primary: blue grey
    accent: indigo

markdown_extensions:
  - tables
  - toc:
      permalink: true
  - pymdownx.highlight
  - pymdownx.superfences
