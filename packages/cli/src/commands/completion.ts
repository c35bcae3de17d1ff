import { defineCommand } from "../command.ts";
import { shells, type Shell } from "../shell-words.ts";
import { oneOf } from "../values.ts";

/**
 * The completion script for each shell. A script contains no list of commands. It runs `holdfast __complete`
 * (../completion.ts) whenever Tab is pressed, so it stays correct after an upgrade.
 */
export const completionScripts: Record<Shell, string> = {
  bash: `_holdfast() {
  local -a lines
  mapfile -t lines < <(holdfast __complete bash "\${COMP_LINE:0:COMP_POINT}" "$2" "$COMP_TYPE" 2>/dev/null </dev/null)
  COMPREPLY=("\${lines[@]:1}")
  case \${lines[0]-} in
    localPath) compopt -o default ;;
    localFolder) compopt -o dirnames ;;
    words) [[ \${COMPREPLY[0]-} != */ ]] || compopt -o nospace ;;
  esac
}
complete -F _holdfast holdfast`,

  zsh: `#compdef holdfast
_holdfast() {
  local -a lines files file_labels folders folder_labels layout
  local line result=1
  lines=("\${(@f)$(holdfast __complete zsh "\${words[1,CURRENT-1]} $QIPREFIX$PREFIX" 2>/dev/null </dev/null)}")
  case $lines[1] in
    localPath) compset -P 1 '--*='; _files; return ;;
    localFolder) compset -P 1 '--*='; _files -/; return ;;
  esac
  for line in "\${(@)lines[2,-1]}"; do
    if [[ $line == */$'\\t'* ]]; then
      folders+=("\${line%%$'\\t'*}") folder_labels+=("\${line#*$'\\t'}")
    else
      files+=("\${line%%$'\\t'*}") file_labels+=("\${line#*$'\\t'}")
    fi
    [[ $line == *'  -- '* ]] && layout=(-l)
  done
  compadd $layout -d file_labels -a files && result=0
  compadd $layout -S '' -d folder_labels -a folders && result=0
  return result
}
if [[ $funcstack[1] == _holdfast ]]; then _holdfast "$@"; else compdef _holdfast holdfast; fi`,

  fish: `function __holdfast_complete
  set -l lines (holdfast __complete fish (commandline -cp | string collect) 2>/dev/null </dev/null)
  # For a command that it does not know, fish offers local paths.
  set -l local "__holdfast_local "(commandline -ct | string collect -a)
  switch "$lines[1]"
    case localPath
      complete -C $local
    case localFolder
      complete -C $local | string match -r '.*/(?:\\t.*)?$'
    case words
      string join \\n -- $lines[2..]
  end
end
complete -c holdfast -f -a '(__holdfast_complete)'`,
};

export const completion = defineCommand({
  name: "completion",
  summary: "print a Tab completion script for your shell",
  details:
    "The script completes commands, options, values, and local and remote paths. The holdfast command must be in your PATH.",
  arguments: { shell: { value: oneOf(...shells), help: "bash, zsh or fish" } },
  examples: [
    'eval "$(holdfast completion bash)"  # in ~/.bashrc',
    'eval "$(holdfast completion zsh)"  # in ~/.zshrc, after compinit',
    "holdfast completion fish > ~/.config/fish/completions/holdfast.fish",
  ],
  async run({ shell }, { output }) {
    output.document({ shell, script: completionScripts[shell] });
    output.line(completionScripts[shell]);
  },
});
