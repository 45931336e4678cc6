export { sampleDelayMs } from './delay'
export { NetworkFaultInjector } from './fault-injector'
export { cutsOf } from './partition'
export { Network, type Conditions, type Delivery } from './network'
