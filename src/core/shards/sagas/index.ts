export { parseSaga } from './parse'
export { SAGA_NEEDS_SHARDS, SAGA_STEPS_MAX, type Saga, type SagaStep } from './saga'
