export { Prometheus, prometheusCollection, type StoredSource } from './prometheus'
