import type { Product } from '../hashicorp/describe'

export const PRODUCT: Product = { id: 'nomad', name: 'Nomad', defaultPort: 4646, tokenVariable: 'NOMAD_TOKEN' }
