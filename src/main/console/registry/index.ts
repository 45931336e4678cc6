export {
  createRegistry,
  detachedSchema,
  oldRecordsSchema,
  registrySchema,
  type Registry,
  type RegistryContent,
} from './registry'
