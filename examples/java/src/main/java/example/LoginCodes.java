package example;

import static org.consulkv.client.KvOperation.checkIndex;
import static org.consulkv.client.KvOperation.delete;

import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.consulkv.client.ConsulClient;
import org.consulkv.client.Kv;

/** Codes for login links. Each works once within ten minutes, on any instance of an application. */
public final class LoginCodes {
  private static final String FOLDER = "login-codes/";
  private static final Duration VALIDITY = Duration.ofMinutes(10);

  private final Kv kv;

  public LoginCodes(ConsulClient consul) {
    kv = consul.kv();
  }

  /** Returns a new code for the user. The store deletes it when it expires. */
  public UUID issue(String user) {
    UUID code = UUID.randomUUID();
    kv.put(FOLDER + code, user, VALIDITY);
    return code;
  }

  /** Returns the user of a valid code. Of concurrent calls with one code, only one succeeds. */
  public Optional<String> redeem(UUID code) {
    String key = FOLDER + code;
    return kv.get(key)
        .filter(
            entry -> kv.transaction(checkIndex(key, entry.modifyIndex()), delete(key)).succeeded())
        .map(entry -> entry.text());
  }
}
