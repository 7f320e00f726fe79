package org.consulkv.node.outage;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;

/// A read whose calls the test completes. The texts of the verdicts have their meaning as answers.
final class FakeRead implements StaleRead {
  static final Duration TIMEOUT = Duration.ofSeconds(1);

  final List<CompletableFuture<Bytes>> calls = new ArrayList<>();
  private final String token;
  private final String question;
  Duration maxAge = Duration.ofDays(365);
  Duration serverAge = Duration.ZERO;

  /// @param question a key if it has a slash
  FakeRead(String token, String question) {
    this.token = token;
    this.question = question;
  }

  /// Reads while a server gives this answer.
  String answered(LastAnswers answers, String answer) {
    var result = answers.read(this);
    calls.getLast().complete(Bytes.utf8(answer));
    return text(result);
  }

  /// Reads while all servers refuse connections.
  String refused(LastAnswers answers) {
    var result = answers.read(this);
    calls.getLast().completeExceptionally(new ApiException(ErrorKind.REFUSED, "no servers"));
    return text(result);
  }

  static String text(CompletableFuture<LastAnswers.Result> result) {
    if (!result.isDone() || result.isCompletedExceptionally()) {
      return result.isDone() ? "failed" : "waiting";
    }
    LastAnswers.Result found = result.resultNow();
    return found.answer().toUtf8()
        + found.age().map(age -> " " + age.toSeconds() + "s old").orElse("");
  }

  @Override
  public String token() {
    return token;
  }

  @Override
  public byte[] question() {
    return question.getBytes(UTF_8);
  }

  @Override
  public String destination() {
    return question.endsWith(".dc2") ? "dc2" : "";
  }

  @Override
  public Duration timeout() {
    return TIMEOUT;
  }

  @Override
  public boolean accepts(Bytes answer, Duration age) {
    return age.compareTo(maxAge) <= 0;
  }

  @Override
  public Optional<Bytes> keyPrefix() {
    return Optional.of(question).filter(key -> key.contains("/")).map(Bytes::utf8);
  }

  @Override
  public CompletableFuture<Bytes> send(boolean waits) {
    calls.add(new CompletableFuture<>());
    return calls.getLast();
  }

  @Override
  public Verdict judge(Bytes answer) {
    return Stream.of(Verdict.Other.values())
        .filter(other -> other.name().equals(answer.toUtf8()))
        .<Verdict>map(other -> other)
        .findFirst()
        .orElse(new Verdict.Keep(serverAge));
  }
}
