# Builds the manual into packaging/target/site: mkdocs build -f packaging/site/mkdocs.yml
site_name: Matriarch
docs_dir: ../docs
site_dir: ../target/site
strict: true
use_directory_urls: false
hooks: [hooks.py]
extra_css: [site/tables.css]
theme:
  name: readthedocs
  highlightjs: false # it would be loaded from another host
markdown_extensions:
  - pymdownx.superfences # code blocks in lists
  - pymdownx.highlight: {use_pygments: false}
