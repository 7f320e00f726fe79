import org.consulkv.spring.portable.AdminServerCases;

/// Runs the cases on Spring Boot 3.
class AdminServerOnBoot3Test extends AdminServerCases {}
