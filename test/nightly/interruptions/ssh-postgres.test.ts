import { postgres } from '../../bed'
import { testLostSsh } from './lost-ssh'

testLostSsh(postgres)
