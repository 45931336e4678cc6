import { nemesis, SUBJECTS } from '../../bed/nemesis'

nemesis('etcd', SUBJECTS.etcd)
