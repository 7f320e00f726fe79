import org.consulkv.spring.portable.LastGoodConfigScenarios;

/// Runs the scenarios on Spring Boot 3 without Spring Cloud Consul.
class OnlyStarterLastGoodConfigTest extends LastGoodConfigScenarios {}
