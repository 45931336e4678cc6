export { takesWrites } from './annotate'
export { factsOfLog } from './log-facts'
export { PATIENCE_MS } from './sample'
export { ProgressTracker } from './tracker'
