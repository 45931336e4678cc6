/** The placement domain: the failure domains of all members, and the impact of losing them. */
export { impactHandlers, impactSubjectOf } from './impact'
export { membersNamed, placementCollection, Placements } from './placements'
