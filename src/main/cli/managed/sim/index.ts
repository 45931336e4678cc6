export { simCommand } from './command'
export type { PlantedBug } from './jobs'
