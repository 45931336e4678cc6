import type { NodeObservation } from '#core/observation'

/** Adds what only the console knows to an observation, so that history replays it. */
export interface Annotator {
  annotate(observation: NodeObservation): NodeObservation
}

export const annotated = (observation: NodeObservation, annotators: readonly Annotator[]): NodeObservation =>
  annotators.reduce((result, each) => each.annotate(result), observation)
