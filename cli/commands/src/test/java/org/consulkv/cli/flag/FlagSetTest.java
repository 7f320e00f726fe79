package org.consulkv.cli.flag;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.consulkv.base.text.GoDuration;
import org.junit.jupiter.api.Test;

class FlagSetTest {
  private final FlagSet flags = new FlagSet();
  private final Flag dev = flags.toggle("dev", "On or off.");
  private final Flag node = flags.string("node", "NAME", "A name.");
  private final Flag tags = flags.list("tag", "TAG", "Many names.");
  private final Flag port = flags.declare("port", FlagKind.INT, "0", "A number.");
  private final Flag wait = flags.declare("wait", FlagKind.OPTIONAL_DURATION, "", "A time.");

  @Test
  void parsesValuesAfterEqualsSignsAndSpacesWithOneDashOrTwo() throws FlagError {
    assertThat(flags.parse(List.of("-node=a", "--port", "0x10", "-dev", "rest")))
        .containsExactly("rest");
    assertThat(node.text()).isEqualTo("a");
    assertThat(port.number()).isEqualTo(16);
    assertThat(dev.isOn()).isTrue();
  }

  @Test
  void parsesValuesOfSwitchesOnlyAfterAnEqualsSign() throws FlagError {
    assertThat(flags.parse(List.of("-dev=f", "-dev", "false"))).containsExactly("false");
    assertThat(dev.all()).containsExactly("f", "true");
  }

  @Test
  void collectsRepeatedFlagsAndPrefersTheLastValue() throws FlagError {
    flags.parse(List.of("-tag=a", "-tag", "b", "-node=x", "-node=y"));
    assertThat(tags.all()).containsExactly("a", "b");
    assertThat(node.text()).isEqualTo("y");
  }

  @Test
  void stopsAtTheFirstArgumentOrAtTwoDashes() throws FlagError {
    assertThat(flags.parse(List.of("-dev", "x", "-node=y"))).containsExactly("x", "-node=y");
    assertThat(flags.parse(List.of("--", "-node=y"))).containsExactly("-node=y");
    assertThat(flags.parse(List.of("-"))).containsExactly("-");
    assertThat(node.isSet()).isFalse();
  }

  @Test
  void parsesDurationsInGoNotation() throws FlagError {
    flags.parse(List.of("-wait=1m1.5s20ms"));
    assertThat(wait.duration()).isEqualTo(Duration.ofMillis(61_520));
  }

  @Test
  void reportsErrorsInTheWordingOfGo() {
    assertRefused("-nosuch", "flag provided but not defined: -nosuch");
    assertRefused("-node", "flag needs an argument: -node");
    assertRefused("---node", "bad flag syntax: ---node");
    assertRefused("-=x", "bad flag syntax: -=x");
    assertRefused(
        "-dev=x", "invalid boolean value \"x\" for -dev: parse error: must be true or false");
    assertRefused("-port=x", "invalid value \"x\" for flag -port: parse error");
    assertRefused(
        "-port=99999999999999999999",
        "invalid value \"99999999999999999999\" for flag -port: value out of range");
    assertRefused("-wait=x", "invalid value \"x\" for flag -wait: time: invalid duration \"x\"");
    assertRefused(
        "-wait=5",
        "invalid value \"5\" for flag -wait: time: missing unit in duration \"5\": expected "
            + GoDuration.SYNTAX);
  }

  private void assertRefused(String argument, String message) {
    assertThatThrownBy(() -> flags.parse(List.of(argument))).hasMessage(message);
  }
}
