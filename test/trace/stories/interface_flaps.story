# Two VIPs on two interfaces; on the only standby one interface comes and goes all the time. The
# other VIP is taken over as fast as ever, this one when the interface has come to rest.
nodes 200 100
vips 2
at 0s start A B
at 3s mark
at 3s kill A
at 3s link B down 1
at 3075ms link B up 1
at 3150ms link B down 1
at 3225ms link B up 1
at 3300ms link B down 1
at 3375ms link B up 1
at 3450ms link B down 1
at 3525ms link B up 1
at 3600ms link B down 1
at 3675ms link B up 1
at 3750ms link B down 1
at 3825ms link B up 1
at 3900ms link B down 1
at 3975ms link B up 1
at 4050ms link B down 1
at 4125ms link B up 1
at 4200ms link B down 1
at 4275ms link B up 1
at 4350ms link B down 1
at 4425ms link B up 1
at 4500ms link B down 1
at 4575ms link B up 1
at 4650ms link B down 1
at 4725ms link B up 1
at 4800ms link B down 1
at 4875ms link B up 1
at 4950ms link B down 1
at 5025ms link B up 1
at 5100ms link B down 1
at 5175ms link B up 1
at 5250ms link B down 1
at 5325ms link B up 1
at 5400ms gap
at 5400ms holders
at 6400ms holders
at 6400ms dual
----
[    0.337] A vip0 standby -> claiming: the VIP had no holder
[    0.337] A vip1 standby -> claiming: the VIP had no holder
[  150.437] A vip0 claiming -> holding: the VIP had no holder
[  150.437] A vip0 holder - -> A: the VIP had no holder
[  150.537] A vip1 claiming -> holding: the VIP had no holder
[  150.537] A vip1 holder - -> A: the VIP had no holder
[  150.589] B vip0 holder - -> A: heartbeat received
[  150.625] B vip1 holder - -> A: heartbeat received
[ 3120.790] B vip0 standby -> claiming (A): the holder stopped responding
[ 3120.890] B vip0 claiming -> holding (A): the holder stopped responding
[ 3120.890] B vip0 holder A -> B: the holder stopped responding
[ 3220.790] B vip1 holder A -> -: the holder stopped responding
= no holder for 120.890 ms at most
= vip0: B
= vip1:
[ 5525.000] B vip1 standby -> claiming: the VIP had no holder
[ 5675.100] B vip1 claiming -> holding: the VIP had no holder
[ 5675.100] B vip1 holder - -> B: the VIP had no holder
= vip0: B
= vip1: B
= two holders for 0.000 ms
