export {
  createRegistry,
  detachedSchema,
  legacyRecordsSchema,
  registrySchema,
  type Registry,
  type RegistryContent,
} from './registry'
