/* The builder's progress report loads these functions from a library in its JDK. */
long Java_com_oracle_svm_hosted_ProgressReporterCHelper_getPeakRSS0(void) { return -1; }
int Java_com_oracle_svm_hosted_ProgressReporterCHelper_getTerminalWindowColumns0(void) { return 120; }
