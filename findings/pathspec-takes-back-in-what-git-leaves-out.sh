#!/usr/bin/env bash
# Guess: pathspec's GitIgnoreSpec, which is designed to follow git in edge cases, ignores the same files as git.
# Seen:  with pathspec 1.0.4, `!build/report.pdf` includes the file again although `build/` excludes its folder. Git never looks
#        inside an excluded folder, so it still ignores the file.
# So:    backup and sync tools that use it copy files that git ignores. Check each folder on the path, and stop at the first
#        excluded folder.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
python3 -m venv python && python/bin/pip install --quiet pathspec==1.0.4

mkdir -p project/build
cd project
git init --quiet
printf 'build/\n!build/report.pdf\n' > .gitignore
touch build/report.pdf build/main.o main.c
{
  echo "git      $(git ls-files --others --exclude-standard | xargs)"
  ../python/bin/python - <<'PYTHON'
from pathspec import GitIgnoreSpec

rules = GitIgnoreSpec.from_lines(open(".gitignore"))
files = [".gitignore", "build/main.o", "build/report.pdf", "main.c"]
print("pathspec", *(name for name in files if not rules.match_file(name)))
PYTHON
} | tee ../seen
diff ../seen - <<'SEEN'
git      .gitignore main.c
pathspec .gitignore build/report.pdf main.c
SEEN
