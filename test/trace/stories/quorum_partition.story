# Mode quorum, five nodes: the holder is cut off with one other; it gives up before others take over,
# and gets it back when the partition has healed.
nodes 250 200 150 100 50
mode quorum
at 0s start A B C D E
at 12s mark
at 12s say A and B are cut off from C, D and E
at 12s cut A C
at 12s cut A D
at 12s cut A E
at 12s cut B C
at 12s cut B D
at 12s cut B E
at 15s holders
at 15s dual
at 15s gap
at 15s say the partition has healed
at 15s heal A C
at 15s heal A D
at 15s heal A E
at 15s heal B C
at 15s heal B D
at 15s heal B E
at 18s holders
at 18s dual
at 18s gap
----
[    0.597] B vip0 standby -> claiming: the VIP had no holder
[    0.606] D vip0 standby -> claiming: the VIP had no holder
[    0.653] E vip0 standby -> claiming: the VIP had no holder
[    0.670] C vip0 standby -> claiming: the VIP had no holder
[    0.732] D vip0 claiming -> standby: another node is elected
[    0.734] E vip0 claiming -> standby: another node is elected
[    0.770] C vip0 claiming -> standby: another node is elected
[    0.770] A vip0 standby -> claiming: the VIP had no holder
[    0.963] B vip0 claiming -> standby: another node is elected
[10001.339] A vip0 claiming -> holding: the VIP had no holder
[10001.339] A vip0 holder - -> A: the VIP had no holder
[10001.466] D vip0 holder - -> A: heartbeat received
[10001.516] E vip0 holder - -> A: heartbeat received
[10001.570] B vip0 holder - -> A: heartbeat received
[10001.632] C vip0 holder - -> A: heartbeat received
# A and B are cut off from C, D and E
[12071.418] C vip0 standby -> claiming (A): the holder stopped responding
[12091.669] A vip0 holding -> releasing: the quorum was lost
[12091.729] A vip0 releasing -> standby: the quorum was lost
[12091.729] A vip0 standby -> claiming: the VIP had no holder
[12152.347] C vip0 claiming -> holding (A): the holder stopped responding
[12152.347] C vip0 holder A -> C: the holder stopped responding
[12152.496] D vip0 holder A -> C: the holder stopped responding
[12167.858] E vip0 holder A -> C: the holder stopped responding
[12241.729] A vip0 claiming -> standby: no majority voted for this node
[12241.856] B vip0 standby -> claiming (A): the VIP had no holder
[12391.856] B vip0 claiming -> standby: no majority voted for this node
[12491.856] B vip0 holder A -> -: the holder handed the VIP over
[12492.099] A vip0 holder A -> -: no majority voted for this node
= vip0: C
= two holders for 0.000 ms
= no holder for 60.618 ms at most
# the partition has healed
[15042.442] A vip0 standby -> claiming: this node outranks the holder
[15042.442] A vip0 holder - -> C: the VIP had no holder
[15042.487] B vip0 standby -> claiming: the VIP had no holder
[15042.631] B vip0 claiming -> standby: another node is elected
[15042.722] B vip0 holder - -> C: the VIP had no holder
[15048.080] C vip0 holding -> releasing (A): a higher-ranked node claims the VIP
[15048.140] C vip0 releasing -> standby (A): a higher-ranked node claims the VIP
[15048.330] A vip0 claiming -> holding (C): this node outranks the holder
[15048.330] A vip0 holder C -> A: the holder handed the VIP over
[15048.389] B vip0 holder C -> A: the holder handed the VIP over
[15048.505] E vip0 holder C -> A: the holder handed the VIP over
[15048.521] D vip0 holder C -> A: the holder handed the VIP over
[15048.667] C vip0 holder C -> A: a higher-ranked node claims the VIP
= vip0: A
= two holders for 0.000 ms
= no holder for 60.618 ms at most
