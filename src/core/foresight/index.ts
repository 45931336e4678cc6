/** Forecasts and anomaly detectors: pure functions of a series of samples. */
export { AnomalyDetector, findAnomalies, LEARNING_SAMPLES, type Anomaly, type AnomalyKind } from './anomalies'
export { describeAnomaly, roundUp } from './describe'
export { FlapCounter } from './flapping'
export { forecast, FORECAST_HISTORY_MS, type Forecast } from './forecast'
export { AdaptiveTimeout, TIMEOUT_BOUNDS_MS, UsualLatency } from './response-times'
export { median, normal, quantile, type Point } from './statistics'
