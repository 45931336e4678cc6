export { parseSaga } from './parse'
export { runSaga, type SagaOutcome } from './run'
export { SAGA_NEEDS_SHARDS, SAGA_STEPS_MAX, type Saga, type SagaStep } from './saga'
