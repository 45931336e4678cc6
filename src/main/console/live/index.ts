export { createLive, createReplay, type Live, type Settled } from './live'
export { watchForSleep, type SleepWatch } from './sleep'
