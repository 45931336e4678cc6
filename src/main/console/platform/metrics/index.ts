export { isMetricsRequest, MetricsEndpoint } from './endpoint'
