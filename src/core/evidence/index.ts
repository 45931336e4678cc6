/** Finds what is new in a log, without knowing the engine or the failure. */
export { noveltyOf, type Baseline } from './novelty'
export { carriesError, errorFieldsOf, isCandidate, speaksOfFailure, templateOf, type LogMessage } from './template'
