package dev.keelson.cli.ctl;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/**
 * Scripts that complete commands and flags. They hold all names, as a shell should not wait for a
 * JVM at each key.
 */
final class Completion {
  /** Keelson's commands that are none of etcdctl's; their own help lists the flags. */
  static final List<String> OF_KEELSON =
      List.of(
          "up",
          "server",
          "etcd",
          "bench",
          "certificates",
          "conformance",
          "etcdctl",
          "etcdutl",
          "version",
          "help");

  /** Stands for the flags that a command's help lists. */
  private static final String ASK = "?";

  private final String program;

  /** The words that may follow, by what was typed: {@code grant revoke} after {@code lease}. */
  private final Map<String, String> following = new LinkedHashMap<>();

  Completion(Program program, Commands commands) {
    this.program = program.text();
    var first = new LinkedHashSet<String>();
    if (program == Program.KEELSON) {
      first.addAll(OF_KEELSON);
    }
    for (String word : commands.words()) {
      first.add(word);
      List<CtlCommand> group = commands.of(word);
      if (!group.getFirst().name().equals(word)) {
        var names = group.stream().map(command -> command.name().split(" ", 2)[1]);
        following.put(this.program + " " + word, names.collect(Collectors.joining(" ")));
      }
      group.forEach(
          command -> following.put(this.program + " " + command.name(), flags(command.flags())));
    }
    following.put(this.program, String.join(" ", first));
    if (program == Program.KEELSON) {
      OF_KEELSON.forEach(word -> following.put(this.program + " " + word, ASK));
    }
  }

  private static String flags(List<Flag> flags) {
    var all = new ArrayList<>(flags);
    all.addAll(GlobalFlags.ALL);
    return all.stream().map(flag -> "--" + flag.name()).collect(Collectors.joining(" "));
  }

  /** The table in the syntax of a shell. */
  private String table(String separator, BinaryOperator<String> row) {
    return following.entrySet().stream()
        .map(entry -> row.apply(entry.getKey(), entry.getValue()))
        .collect(Collectors.joining(separator));
  }

  private String script(String template, String table) {
    return template.replace("PROGRAM", program).replace("TABLE", table);
  }

  String bash() {
    return script(
        """
        # Completion of PROGRAM for bash.
        _PROGRAM() {
          local -A following=(
        TABLE
          )
          local at=PROGRAM word words
          for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
            [ -z "${following[$at $word]+known}" ] || at="$at $word"
          done
          words=${following[$at]}
          if [ "$words" = '?' ]; then
            words=$("$1" "${at#* }" --help 2>/dev/null | grep -oE -- '--[a-z][a-z-]*' | sort -u)
          fi
          mapfile -t COMPREPLY < <(compgen -W "$words" -- "${COMP_WORDS[COMP_CWORD]}")
        }
        complete -o default -F _PROGRAM PROGRAM
        """,
        table("\n", (typed, words) -> "    ['" + typed + "']='" + words + "'"));
  }

  String zsh() {
    return script(
        """
        #compdef PROGRAM
        # Completion of PROGRAM for zsh.
        _PROGRAM() {
          local -A following
          following=(
        TABLE
          )
          local at=PROGRAM word next
          for word in "${(@)words[2,CURRENT-1]}"; do
            (( ${+following[$at $word]} )) && at="$at $word"
          done
          next=$following[$at]
          if [[ $next == '?' ]]; then
            next=$($words[1] ${at#* } --help 2>/dev/null | grep -oE -- '--[a-z][a-z-]*' | sort -u)
          fi
          compadd -- ${=next} || _files
        }
        if [ "$funcstack[1]" = _PROGRAM ]; then
          _PROGRAM "$@"
        else
          compdef _PROGRAM PROGRAM
        fi
        """,
        table("\n", (typed, words) -> "    '" + typed + "' '" + words + "'"));
  }

  String fish() {
    return script(
        """
        # Completion of PROGRAM for fish.
        function __PROGRAM_following
          switch "$argv"
        TABLE
          end
        end
        function __PROGRAM_words
          set -l at PROGRAM
          set -l typed (commandline -opc)
          for word in $typed[2..-1]
            if test -n "$(__PROGRAM_following $at $word)"
              set at $at $word
            end
          end
          set -l words (__PROGRAM_following $at)
          if test "$words" = '?'
            $typed[1] $at[2] --help 2>/dev/null | string match -ar -- '--[a-z][a-z-]*' | sort -u
          else
            string split ' ' -- $words
          end
        end
        complete -c PROGRAM -a '(__PROGRAM_words)'
        """,
        table("\n", (typed, words) -> "    case '" + typed + "'\n      echo '" + words + "'"));
  }

  String powershell() {
    return script(
        """
        # Completion of PROGRAM for PowerShell.
        Register-ArgumentCompleter -Native -CommandName 'PROGRAM' -ScriptBlock {
          param($word, $line, $cursor)
          $following = @{
        TABLE
          }
          $at = 'PROGRAM'
          foreach ($typed in $line.CommandElements | Select-Object -Skip 1) {
            if ($typed.Extent.EndOffset -lt $cursor -and $following.ContainsKey("$at $typed")) {
              $at = "$at $typed"
            }
          }
          $words = $following[$at] -split ' '
          if ($following[$at] -eq '?') {
            $help = & $line.CommandElements[0].Value $at.Split(' ')[1] --help 2>$null | Out-String
            $words = [regex]::Matches($help, '--[a-z][a-z-]*') | ForEach-Object Value
          }
          $words | Where-Object { $_.StartsWith($word) } | ForEach-Object {
            [System.Management.Automation.CompletionResult]::new($_, $_, 'ParameterValue', $_)
          }
        }
        """,
        table("\n", (typed, words) -> "    '" + typed + "' = '" + words + "'"));
  }
}
