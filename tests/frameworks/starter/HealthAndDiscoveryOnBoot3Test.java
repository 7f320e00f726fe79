import org.consulkv.spring.portable.HealthAndDiscoveryCases;

/// Runs the cases on Spring Boot 3.
class HealthAndDiscoveryOnBoot3Test extends HealthAndDiscoveryCases {}
