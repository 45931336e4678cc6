export { asksForMetrics, Metrics } from './metrics'
