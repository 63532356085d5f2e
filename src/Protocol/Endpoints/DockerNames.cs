namespace MeshNet.Protocol.Endpoints;

/// <summary>
/// Tells the random names that Docker gives to containers without <c>--name</c>, such as <c>relaxed_goldberg</c>. There are only 25,000, and each engine draws its own, so
/// hosts often pick the same one. No label marks them, so they are recognised by their words, which are the same from Docker 20.10 to 28 but for four surnames.
/// </summary>
public static class DockerNames
{
    private static readonly ImmutableSortedSet<string> Adjectives = Words("""
        admiring adoring affectionate agitated amazing angry awesome beautiful blissful bold boring brave busy charming clever compassionate competent condescending confident
        cool cranky crazy dazzling determined distracted dreamy eager ecstatic elastic elated elegant eloquent epic exciting fervent festive flamboyant focused friendly frosty
        funny gallant gifted goofy gracious great happy hardcore heuristic hopeful hungry infallible inspiring intelligent interesting jolly jovial keen kind laughing loving
        lucid magical modest musing mystifying naughty nervous nice nifty nostalgic objective optimistic peaceful pedantic pensive practical priceless quirky quizzical
        recursing relaxed reverent romantic sad serene sharp silly sleepy stoic strange stupefied suspicious sweet tender thirsty trusting unruffled upbeat vibrant vigilant
        vigorous wizardly wonderful xenodochial youthful zealous zen
        """);

    private static readonly ImmutableSortedSet<string> Surnames = Words("""
        agnesi albattani allen almeida antonelli archimedes ardinghelli aryabhata austin babbage banach banzai bardeen bartik bassi beaver bell benz bhabha bhaskara black
        blackburn blackwell bohr booth borg bose bouman boyd brahmagupta brattain brown buck burnell cannon carson cartwright carver cerf chandrasekhar chaplygin chatelet
        chatterjee chaum chebyshev clarke cohen colden cori cray curie curran darwin davinci dewdney dhawan diffie dijkstra dirac driscoll dubinsky easley edison einstein
        elbakyan elgamal elion ellis engelbart euclid euler faraday feistel fermat fermi feynman franklin gagarin galileo galois ganguly gates gauss germain goldberg goldstine
        goldwasser golick goodall gould greider grothendieck haibt hamilton haslett hawking heisenberg hellman hermann herschel hertz heyrovsky hodgkin hofstadter hoover hopper
        hugle hypatia ishizaka jackson jang jemison jennings jepsen johnson joliot jones kalam kapitsa kare keldysh keller kepler khayyam khorana kilby kirch knuth kowalevski
        lalande lamarr lamport leakey leavitt lederberg lehmann lewin lichterman liskov lovelace lumiere mahavira margulis matsumoto maxwell mayer mccarthy mcclintock mclaren
        mclean mcnulty meitner mendel mendeleev meninsky merkle mestorf mirzakhani montalcini moore morse moser murdock napier nash neumann newton nightingale nobel noether
        northcutt noyce panini pare pascal pasteur payne perlman pike poincare poitras proskuriakova ptolemy raman ramanujan rhodes ride ritchie robinson roentgen rosalind
        rubin saha sammet sanderson satoshi shamir shannon shaw shirley shockley shtern sinoussi snyder solomon spence stonebraker sutherland swanson swartz swirles taussig
        tesla tharp thompson torvalds tu turing varahamihira vaughan villani visvesvaraya volhard wescoff wilbur wiles williams williamson wilson wing wozniak wright wu yalow
        yonath zhukovsky
        """);

    /// <summary>An engine appends a digit if its first choice is taken.</summary>
    public static bool IsRandom(string name) =>
        (name is [.. var stem, >= '0' and <= '9'] ? stem : name).Split('_') is [var adjective, var surname] && Adjectives.Contains(adjective) && Surnames.Contains(surname);

    private static ImmutableSortedSet<string> Words(string text) => text.Split(' ', '\n').ToImmutableSortedSet(StringComparer.Ordinal);
}
