export { Prometheus, sourcesSchema } from './prometheus'
