const sentence = "The quick brown fox jumps over the lazy dog.";

/** The files in `deflate64Zip`. The second sentence refers back further than Deflate can. */
export const deflate64Files = {
  big: Buffer.alloc(300_000),
  far: Buffer.from(sentence + "\0".repeat(40_000) + sentence),
};

/** A zip that was written by `7zz a -mx9 -mm=Deflate64`. */
export const deflate64Zip = Buffer.from(
  [
    "UEsDBBUAAAAJAEq6n1374rL2QAQAAOCTBAADAAAAYmln5MGBAAAAAICg/akHqeLxeDwej8fj8Xg8Ho/H4/F4PB6Px+PxeDwej8fj8Xg8Ho/H4/F4",
    "PB6Px+PxeDwej8fj8Xg8Ho/H4/F4PB6Px+PxeDwej8fj8Xg8Ho/H4/F4PB6Px+PxeDwej8fj8Xg8Ho/H4/F4PB6Px+PxeDwej8fj8Xg8Ho/H4/F4",
    "PB6Px+PxeDwej8fj8Xg8Ho/H4/F4PB6Px+PxeDwej8fj8Xg8Ho/H4/F4PB6Px+PxeDwej8fj8Xg8Ho/H4/F4PB6Px+PxeDwej8fj8Xg8Ho/H4/F4",
    "PB5v8uBAAAAAAADI/7UQ9Hq9Xq/X6/V6vV6v1+v1er1er9fr9Xq9Xq/X6/V6vV6v1+v1er1er9fr9Xq9Xq/X6/V6vV6v1+v1er1er9fr9Xq9Xq/X",
    "6/V6vV6v1+v1er1er9fr9Xq9Xq/X6/V6vV6v1+v1er1er9fr9Xq9Xq/X6/V6vV6v1+v1er1er9fr9Xq9Xq/X6/V6vV6v1+v1er1er9fr9Xq9Xq/X",
    "6/V6vV6v1+v1er1er9fr9Xq9Xq/X6/V6vV6v1+v1er1er9fr9Xq9Xq/X6/V6vV6v1+v1er1er4c8OBAAAAAAAPJ/LQS9Xq/X6/V6vV6v1+v1er1e",
    "r9fr9Xq9Xq/X6/V6vV6v1+v1er1er9fr9Xq9Xq/X6/V6vV6v1+v1er1er9fr9Xq9Xq/X6/V6vV6v1+v1er1er9fr9Xq9Xq/X6/V6vV6v1+v1er1e",
    "r9fr9Xq9Xq/X6/V6vV6v1+v1er1er9fr9Xq9Xq/X6/V6vV6v1+v1er1er9fr9Xq9Xq/X6/V6vV6v1+v1er1er9fr9Xq9Xq/X6/V6vV6v1+v1er1e",
    "r9fr9Xq9Xq/X6/V6vV6v1+v1er1er9frIQ8OBAAAAACA/F8LQa/X6/V6vV6v1+v1er1er9fr9Xq9Xq/X6/V6vV6v1+v1er1er9fr9Xq9Xq/X6/V6",
    "vV6v1+v1er1er9fr9Xq9Xq/X6/V6vV6v1+v1er1er9fr9Xq9Xq/X6/V6vV6v1+v1er1er9fr9Xq9Xq/X6/V6vV6v1+v1er1er9fr9Xq9Xq/X6/V6",
    "vV6v1+v1er1er9fr9Xq9Xq/X6/V6vV6v1+v1er1er9fr9Xq9Xq/X6/V6vV6v1+v1er1er9fr9Xq9Xq/X6/V6vV6v1+v1er1er9fr9XrKg0MCAAAA",
    "AEH/X3vCBvB4PB6Px+PxeDwej8fj8Xg8Ho/H4/F4PB6Px+PxeDwej8fj8Xg8Ho/H4/F4PB6Px+PxeDwej8fj8Xg8Ho/H4/F4PB6Px+PxeDwej8fj",
    "8Xg8Ho/H4/F4PB6Px+PxeDwej8fj8Xg8Ho/H4/F4PB6Px+PxeDwej8fj8Xg8Ho/H4/F4PB6Px+PxeDwej8fj8Xg8Ho/H4/F4PB6Px+PxeDwej8fj",
    "8Xg8Ho/H4/F4PB6Px+PxeDwej8fj8Xg8Ho/HuwVQSwMEFQAAAAkASrqfXZ2Io7jLAAAAmJwAAAMAAABmYXLl3kcVg1AUANFIeQqiJgZSSKN8elMP",
    "Flhy7t2Oibl9s2iG3zOPR5umKt5pjv9Q1l2kMWuj33NxX5d4pc/1wuPxeDwej8fj8Xg8Ho/H4/F4PB6Px+PxeDwej8fj8Xg8Ho/H4/F4PB6Px+Px",
    "eDwej8fj8Xg8Ho/H4/F4PB6Px+PxeDwej8fj8Xg8Ho/H4/F4PB6Px+PxeDwej8fj8Xg8Ho/H4/F4PB6Px+PxeDwej8fj8Xg8Ho/H4/F4PB6Px+Px",
    "eDwej8fj8c7gyGvcBlBLAQI/AxUAAAAJAEq6n1374rL2QAQAAOCTBAADACQAAAAAAAAAIICkgQAAAABiaWcKACAAAAAAAAEAGAAuywA4fZndAQAA",
    "AAAAAAAAAAAAAAAAAABQSwECPwMVAAAACQBKup9dnYijuMsAAACYnAAAAwAkAAAAAAAAACCApIFhBAAAZmFyCgAgAAAAAAABABgAtMUAOH2Z3QEA",
    "AAAAAAAAAAAAAAAAAAAAUEsFBgAAAAACAAIAqgAAAE0FAAAAAA==",
  ].join(""),
  "base64",
);
