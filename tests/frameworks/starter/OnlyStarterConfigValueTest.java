import org.consulkv.spring.portable.ConfigValueScenarios;

/// Runs the scenarios on Spring Boot 3 without Spring Cloud Consul.
class OnlyStarterConfigValueTest extends ConfigValueScenarios {}
