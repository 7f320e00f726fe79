package org.consulkv.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.consulkv.base.process.ChildProcesses;

/// A shell that stops the processes of a program if this command is killed.
///
/// It reads the program's ID, and then waits for the end of its input, which means that the command
/// has died or has given up the program. It then looks for the same processes as [ChildProcess]:
/// those with the [ProcessMark], and the children of those that it has found.
///
/// The script needs a POSIX shell and `sleep`, and no other program. A shell reads byte by byte, so
/// it skips processes that are older than itself, and looks for the mark of each only once. It
/// names a process by its ID and start time, because IDs are used again.
///
/// Threading: thread-safe.
final class Watchdog {
  private static final String SCRIPT =
      """
      trap '' $3
      mark=$1 grace=$2 ours=' ' PATH=$PATH:/bin:/usr/bin
      identify() {
        stat=
        while read -r line; do stat=$stat$line; done <"/proc/$1/stat"
        set -- "$1" ${stat##*) }
        parent=$3 started=${21} id=${1}_${21}
        [ -n "$started" ]
      }
      is_ours() { case $ours in *" $id "*) ;; *) return 1 ;; esac; }
      marked() {
        line=
        while read -r line || [ -n "$line" ]; do
          case $line in *"$mark"*) return 0 ;; esac
        done <"$1"
        return 1
      }
      search() {
        for path in /proc/[0-9]*; do
          identify "${path#/proc/}" && [ "$started" -ge "$since" ] && ! is_ours || continue
          candidate=$id
          eval "seen=\\$seen_$id seen_$id=1"
          if { identify "$parent" && is_ours; } ||
            { [ -z "$seen" ] && { marked "$path/limits" || marked "$path/environ"; }; }; then
            ours="$ours$candidate " idle=0
          fi
        done
      }
      send() {
        for one in $ours; do identify "${one%_*}" && is_ours && kill "-$1" "${one%_*}"; done
      }
      read -r program && identify "$program" && ours=" $id "
      read -r line
      if ! identify $$; then
        kill -TERM "$program" && sleep "$grace" && kill -KILL "$program"
        exit
      fi
      since=$started
      search; search; send TERM
      sleep "$grace"
      idle=0
      while [ $((idle += 1)) -le 2 ]; do search; send KILL; done
      """;

  private final Process shell;

  /// @param grace the time between SIGTERM and SIGKILL
  Watchdog(ProcessMark mark, Duration grace) throws IOException {
    // A signal to the whole process group must not end it if this command survives that signal.
    String ignored = Signal.relayed().stream().map(it -> "" + it.number()).collect(joining(" "));
    List<String> command =
        List.of(
            "/bin/sh",
            "-c",
            SCRIPT,
            "consul-watchdog",
            "" + mark.number(),
            "" + grace.toSeconds(),
            ignored);
    // The other variables may not be UTF-8, or may change how a shell works.
    shell =
        ChildProcesses.startHelper(
            ChildProcesses.builder(
                    command, Map.of("PATH", System.getenv().getOrDefault("PATH", "/bin")))
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD));
  }

  void watch(Process program) {
    try {
      OutputStream input = shell.getOutputStream();
      input.write((program.pid() + "\n").getBytes(ISO_8859_1));
      input.flush();
    } catch (IOException _) {
      // The watchdog was killed. This command still stops the program itself.
    }
  }

  /// Ends the watchdog, and leaves the processes alone.
  void dismiss() {
    shell.destroyForcibly(); // sends the signal before it closes the input
  }

  /// Lets the watchdog stop the processes.
  void trigger() {
    shell.destroy(); // closes its input; it ignores the signal
  }
}
