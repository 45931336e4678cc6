export { canRunDocker, DockerBed, type Platform } from './docker-bed'
export { PGDATA } from './images'
export type { ComposeService, Project, Stack } from './project'
export { kafkaStack, mongodbStack, patroniStack, postgresStack, sentinelStack, type StackOptions } from './stacks'
