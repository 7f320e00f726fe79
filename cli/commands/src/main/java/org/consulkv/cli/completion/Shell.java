package org.consulkv.cli.completion;

/// A shell with its completion script. The scripts know no commands: they pass the line to the
/// program that is being completed, so they stay correct after an upgrade.
public enum Shell {
  BASH(
      "bash",
      """
      _consul() {
        COMPREPLY=($(COMP_LINE=${COMP_LINE:0:COMP_POINT} "${1/#\\~/$HOME}" consul "${@:2}" 2>/dev/null))
        if [[ ${COMPREPLY[0]-} == */ ]]; then compopt -o nospace 2>/dev/null || :; fi
      }
      complete -o default -F _consul consul\
      """),
  ZSH(
      "zsh",
      """
      _consul() {
        local -a found
        found=(${(f)"$(COMP_LINE="${words[1,CURRENT-1]} $PREFIX" ${~words[1]} 2>/dev/null)"})
        if (( $#found )); then
          compadd -- ${found:#*/}
          compadd -S '' -- ${(M)found:#*/}
          return 0
        else
          compset -P 1 '-*='
          _files
        fi
      }
      (( $+functions[compdef] )) || { autoload -Uz compinit && compinit -i; }
      compdef _consul consul\
      """);

  private final String program;
  private final String script;

  Shell(String program, String script) {
    this.program = program;
    this.script = script;
  }

  String program() {
    return program;
  }

  String script() {
    return script;
  }

  /// The name of the file in the home directory that interactive shells read.
  String startupFile() {
    return "." + program + "rc";
  }

  /// The command that enables completion in a running shell.
  String activation() {
    return "eval \"$(consul completion " + program + ")\"";
  }
}
