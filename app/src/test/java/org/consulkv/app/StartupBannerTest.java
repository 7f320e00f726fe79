package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.consulkv.base.release.Release;
import org.consulkv.config.ConfigInput;
import org.consulkv.config.ConfigLoader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StartupBannerTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void showsNoGrpcPort(boolean dev) {
    assertThat(banner(dev, "ports { grpc = 8502 }")).doesNotContain("gRPC", "8502");
  }

  @Test
  void namesTheProduct() {
    assertThat(banner(true, "")).contains("Product: " + Release.current().description() + "\n");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ports { http = 8600 dns = -1 }        | http://127.0.0.1:8600/ui/
          client_addr = "0.0.0.0"               | http://127.0.0.1:8500/ui/
          client_addr = "::"                    | http://[::1]:8500/ui/
          ports { http = -1 https = 8501 }      | https://127.0.0.1:8501/ui/
          ui_config { content_path = "/admin" } | http://127.0.0.1:8500/admin/
          """)
  void showsTheAddressOfTheWebInterface(String setting, String address) {
    assertThat(banner(true, setting)).contains("\n     Web interface: " + address + "\n");
  }

  @Test
  void showsNoAddressIfABrowserCannotReachTheWebInterface() {
    assertThat(banner(false, "")).doesNotContain("Web interface");
    assertThat(banner(true, "addresses { http = \"unix:///run/consul.sock\" }"))
        .doesNotContain("Web interface");
  }

  @Test
  void namesTheAddressesOfAProtocolThatDiffersFromTheClientAddress() {
    assertThat(banner(true, "client_addr = \"0.0.0.0\" addresses { http = \"127.0.0.1\" }"))
        .contains("Client Addr: [0.0.0.0] (HTTP: 127.0.0.1:8500, HTTPS: -1, DNS: 8600)");
  }

  private static String banner(boolean dev, String setting) {
    List<String> settings = List.of("data_dir = \"data\"", setting);
    var input = new ConfigInput(dev, List.of(), Optional.empty(), settings, List.of());
    return StartupBanner.of(ConfigLoader.check(input).config(), "id");
  }
}
