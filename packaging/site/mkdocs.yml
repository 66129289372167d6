# Builds the manual into packaging/target/site: mkdocs build -f packaging/site/mkdocs.yml
site_name: Matriarch
docs_dir: ../docs
site_dir: ../target/site
strict: true
use_directory_urls: false
hooks: [hooks.py]
theme:
  name: material
  font: false # it would be loaded from another host
markdown_extensions:
  - pymdownx.superfences # code blocks in lists
  - pymdownx.highlight: {use_pygments: false}
