export { createLive, createReplay, type Live, type ClusterUpdate } from './live'
export { createSleepDetector, type SleepDetector } from './sleep'
