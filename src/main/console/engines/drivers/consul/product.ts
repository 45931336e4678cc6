import type { Product } from '../hashicorp/describe'

export const PRODUCT: Product = { id: 'consul', name: 'Consul', defaultPort: 8500, tokenVariable: 'CONSUL_HTTP_TOKEN' }
export const CANARY_KEY = 'quorate/canary'
