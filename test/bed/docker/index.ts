export { canRunDocker, DockerBed, type Platform } from './docker-bed'
export { PGDATA } from './images'
export type { ComposeService, Project, Stack } from './project'
export {
  etcdStack,
  kafkaStack,
  mongodbStack,
  patroniStack,
  postgresStack,
  sentinelStack,
  sqlStack,
  type StackOptions,
} from './stacks'
export { unkindMongodb, unkindPatroni, unkindPostgres, unkindSentinel, unkindSql } from './unkind'
