export { isMetricsRequest, MetricsEndpoint } from './metrics'
