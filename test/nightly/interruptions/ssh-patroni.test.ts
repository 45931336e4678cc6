import { patroni } from '../../bed'
import { testLostSsh } from './lost-ssh'

testLostSsh(patroni)
