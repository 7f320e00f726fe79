import org.consulkv.spring.portable.MigratedSettingsCases;

/// Runs the cases on Spring Boot 3.
class OnlyStarterSettingsOnBoot3Test extends MigratedSettingsCases {}
