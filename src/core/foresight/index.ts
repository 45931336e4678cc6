/** Forecasts and anomaly detectors: pure functions of a series of samples. */
export { AnomalyDetector, findAnomalies, LEARNING_SAMPLES, type Anomaly, type AnomalyKind } from './anomalies'
export { FlapCounter } from './flapping'
export { describeAnomaly, describeMetricAnomaly, formatSignal, roundUp } from './describe'
export { forecast, FORECAST_HISTORY_MS, type Forecast } from './forecast'
export { AdaptiveTimeout, TIMEOUT_BOUNDS_MS, UsualLatency } from './response-times'
export { median, normal, quantile, type Point } from './statistics'
export { readingsOf, type EngineSignals, type SignalName } from './signals'
export { changedFirst, ClusterWatch, type MetricAnomaly } from './watch'
