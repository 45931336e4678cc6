import { postgres } from '../../bed'
import { testKills } from './kills'

testKills(postgres)
