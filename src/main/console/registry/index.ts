export { createRegistry, detachedSchema, registrySchema, type Registry, type RegistryContent } from './registry'
