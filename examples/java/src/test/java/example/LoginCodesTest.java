package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.consulkv.junit.ConsulTest;
import org.consulkv.junit.TestConsul;
import org.junit.jupiter.api.Test;

@ConsulTest
class LoginCodesTest {
  @Test
  void aCodeWorksOnce(TestConsul consul) {
    var codes = new LoginCodes(consul.client());
    UUID code = codes.issue("alice");

    assertEquals(Optional.of("alice"), codes.redeem(code));
    assertEquals(Optional.empty(), codes.redeem(code));
  }

  @Test
  void aCodeExpiresAfterTenMinutes(TestConsul consul) {
    var codes = new LoginCodes(consul.client());
    UUID early = codes.issue("alice");
    UUID late = codes.issue("bob");

    consul.advance(Duration.ofMinutes(9)); // moves the agent's clock instead of waiting
    assertEquals(Optional.of("alice"), codes.redeem(early));

    consul.advance(Duration.ofMinutes(2));
    assertEquals(Optional.empty(), codes.redeem(late));
  }
}
