/** Forecasts and anomaly detectors: pure functions of a series of samples. */
export { AnomalyDetector, findAnomalies, LEARNING_SAMPLES, type Anomaly, type AnomalyKind } from './anomalies'
export { describeAnomaly, roundUp } from './describe'
export { forecast, FORECAST_HISTORY_MS, type Forecast } from './forecast'
export { median, normal, quantile, type Point } from './statistics'
